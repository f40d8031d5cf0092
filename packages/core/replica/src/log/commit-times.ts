// When entries became durable in two datacenters, by the leader's clock: the origin of every lag metric.
import { createInstantMs, type InstantMs, type LogIndex } from "@kvorum/base";
import { COMMIT_TIMES_KEPT } from "../limits.ts";

const UNKNOWN = createInstantMs(Number.NaN);

/** A ring of the most recent commit times, by log index. Not durable: after a restart old entries have none. */
export class CommitTimes {
  readonly #indexes = new Float64Array(COMMIT_TIMES_KEPT);
  readonly #atMs = new Float64Array(COMMIT_TIMES_KEPT);

  /** Records the commit time of `index`; NaN is ignored. */
  record(index: LogIndex, atMs: InstantMs): void {
    if (!Number.isNaN(atMs)) {
      this.#indexes[index % COMMIT_TIMES_KEPT] = index;
      this.#atMs[index % COMMIT_TIMES_KEPT] = atMs;
    }
  }

  /** Clears the times: in the new epoch these indexes have other entries. */
  forget(): void {
    this.#indexes.fill(0);
  }

  /** The commit time of `index`; NaN if unknown or evicted. */
  at(index: LogIndex): InstantMs {
    const slot = index % COMMIT_TIMES_KEPT;
    return this.#indexes[slot] === index ? createInstantMs(this.#atMs[slot] ?? Number.NaN) : UNKNOWN;
  }
}
