// The bounded history that is sent to a page when it connects. The oldest updates are dropped first.
import type { Update } from "../protocol/update.ts";
import { EVENTS_KEPT_MAX, SAMPLES_KEPT_MAX } from "./limits.ts";

export class UpdateHistory {
  #events: Update[] = [];
  #samples: Update[] = [];
  #scene: readonly Update[] = [];

  add(updates: readonly Update[]): void {
    for (const one of updates) {
      switch (one.kind) {
        case "event":
          this.#events.push(one);
          break;
        case "sample":
          this.#samples.push(one);
          break;
        case "scene":
          this.#scene = [one];
          break;
      }
    }
    this.#events = lastOf(this.#events, EVENTS_KEPT_MAX);
    this.#samples = lastOf(this.#samples, SAMPLES_KEPT_MAX);
  }

  get updates(): readonly Update[] {
    return [...this.#events, ...this.#samples, ...this.#scene];
  }
}

function lastOf(updates: Update[], countMax: number): Update[] {
  return updates.length > countMax ? updates.slice(-countMax) : updates;
}
