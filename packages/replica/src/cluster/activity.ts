// Tracks the activity that needs heartbeats at the full rate: writes, and bounded reads, which need recent age proofs.
import type { InstantMs, LogIndex } from "@kvorum/base";
import type { Operation } from "@kvorum/kv";
import { IDLE_AFTER_BOUNDED_READ_MS, IDLE_AFTER_WRITE_MS } from "../limits.ts";

export class Activity {
  #lastIndex: LogIndex | null = null;
  #idleFromMs = Number.NEGATIVE_INFINITY;

  isIdle(now: InstantMs): boolean {
    return now >= this.#idleFromMs;
  }

  observeLog(lastIndex: LogIndex, now: InstantMs): void {
    if (lastIndex !== this.#lastIndex) {
      this.#lastIndex = lastIndex;
      this.#idleFromMs = Math.max(this.#idleFromMs, now + IDLE_AFTER_WRITE_MS);
    }
  }

  observeOperation(operation: Operation, now: InstantMs): void {
    if ((operation.kind === "read" || operation.kind === "watch") && operation.consistency.level === "bounded") {
      this.#idleFromMs = now + IDLE_AFTER_BOUNDED_READ_MS;
    }
  }
}
