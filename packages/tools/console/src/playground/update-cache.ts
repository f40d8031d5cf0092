// Caches the updates of a run, so that a rewind shows its target at once while the replay catches up.

import type { Scene } from "../protocol/scene.ts";
import type { Event, Sample, Update } from "../protocol/update.ts";

/** Interval between cached scenes, in ms of cluster time. 15 minutes take a few MB. */
const REMEMBERED_EVERY_MS = 250;

export class UpdateCache {
  readonly #events: Event[] = [];
  readonly #samples: Sample[] = [];
  readonly #scenes: Scene[] = [];
  /** The latest time that the cache covers. */
  untilMs = 0;

  add(updates: readonly Update[]): void {
    for (const one of updates) {
      if (one.kind === "event") {
        this.#events.push(one.event);
      } else if (one.kind === "sample") {
        this.#samples.push(one.sample);
      } else if (one.kind === "scene") {
        this.untilMs = one.scene.atMs;
        if (one.scene.atMs - (this.#scenes.at(-1)?.atMs ?? Number.NEGATIVE_INFINITY) >= REMEMBERED_EVERY_MS) {
          this.#scenes.push(one.scene);
        }
      }
    }
  }

  /** The updates up to `atMs`. */
  at(atMs: number): readonly Update[] {
    const isPast = (one: { readonly atMs: number }): boolean => one.atMs <= atMs;
    const scene = this.#scenes.findLast(isPast);
    return [
      ...this.#events.filter(isPast).map((event) => ({ kind: "event", event }) as const),
      ...this.#samples.filter(isPast).map((sample) => ({ kind: "sample", sample }) as const),
      ...(scene === undefined ? [] : [{ kind: "scene", scene } as const]),
    ];
  }
}
