// Buffers updates until the next frame, keeping only the last scene.
import type { Update } from "../protocol/update.ts";

export class UpdateBatch {
  #updates: Update[] = [];
  #scene: Update | null = null;

  add(updates: readonly Update[]): void {
    for (const one of updates) {
      if (one.kind === "scene") {
        this.#scene = one;
      } else if (one.kind !== "flows" || one.flows.length > 0) {
        this.#updates.push(one);
      }
    }
  }

  /** Makes the page discard its state. */
  get hasWorld(): boolean {
    return this.#updates[0]?.kind === "world";
  }

  take(): readonly Update[] {
    const updates = this.#scene === null ? this.#updates : [...this.#updates, this.#scene];
    this.#updates = [];
    this.#scene = null;
    return updates;
  }
}
