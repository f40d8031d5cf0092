// A replica's timestamped events since the last reset. Bounded: the oldest are dropped and counted.
import type { NodeEvent } from "@kvorum/protocol";
import { EVENTS_KEPT_MAX } from "./limits.ts";

export class EventLog {
  #events: NodeEvent[] = [];
  #dropped = 0;

  /** In chronological order. */
  get events(): readonly NodeEvent[] {
    return this.#events.slice(-EVENTS_KEPT_MAX);
  }

  get dropped(): number {
    return this.#dropped + Math.max(0, this.#events.length - EVENTS_KEPT_MAX);
  }

  add(event: NodeEvent): void {
    this.#events.push(event);
    if (this.#events.length >= 2 * EVENTS_KEPT_MAX) {
      // Drop half at a time: shifting the array for every event would be too costly.
      this.#dropped += this.#events.length - EVENTS_KEPT_MAX;
      this.#events = this.#events.slice(-EVENTS_KEPT_MAX);
    }
  }
}
