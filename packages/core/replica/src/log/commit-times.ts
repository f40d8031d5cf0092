// When entries became durable in two datacenters, by the leader's clock: the origin of every lag metric.
import { createInstantMs, type InstantMs, type LogIndex } from "@kvorum/base";
import { COMMIT_TIMES_KEPT } from "../limits.ts";
import { IndexRing } from "./index-ring.ts";

const UNKNOWN = createInstantMs(Number.NaN);

/** A ring of the most recent commit times, by log index. Not durable: after a restart old entries have none. */
export class CommitTimes {
  readonly #atMs = new IndexRing<InstantMs>(COMMIT_TIMES_KEPT);

  /** Records the commit time of `index`; NaN is ignored. */
  record(index: LogIndex, atMs: InstantMs): void {
    if (!Number.isNaN(atMs)) {
      this.#atMs.set(index, atMs);
    }
  }

  /** Clears the times: in the new epoch these indexes have other entries. */
  forget(): void {
    this.#atMs.clear();
  }

  /** The commit time of `index`; NaN if unknown or evicted. */
  at(index: LogIndex): InstantMs {
    return this.#atMs.find(index) ?? UNKNOWN;
  }
}
