// The order in which a learner without a source tries candidates: by preference, but a failed source moves to the back
// until it responds. A live source is thus never starved by dead ones before it.
import { addMs, type DatacenterId, type InstantMs } from "@kvorum/base";
import { SHIP_SUSPECT_MS } from "../limits.ts";

export class SourceRanking {
  /** In order of failure. */
  readonly #failedAtMs = new Map<DatacenterId, InstantMs>();
  /** Until it has responded or failed. */
  #snapshotSource: DatacenterId | null = null;

  /** Ranks this source first, since only it has retained the entries that follow its snapshot. */
  sentSnapshot(source: DatacenterId): void {
    this.#snapshotSource = source;
  }

  failed(source: DatacenterId, now: InstantMs): void {
    this.answered(source);
    this.#failedAtMs.set(source, now);
  }

  /** Forgets a failure from before the source became the leader. */
  elected(source: DatacenterId): void {
    this.#failedAtMs.delete(source);
  }

  answered(source: DatacenterId): void {
    this.#snapshotSource = source === this.#snapshotSource ? null : this.#snapshotSource;
    this.#failedAtMs.delete(source);
  }

  /** The first source that has not failed; if all have, the one with the oldest failure. */
  first(byPreference: readonly DatacenterId[]): DatacenterId | undefined {
    const failures = [...this.#failedAtMs.keys()];
    return (
      byPreference.find((source) => source === this.#snapshotSource) ??
      byPreference.find((source) => !this.#failedAtMs.has(source)) ??
      failures.find((source) => byPreference.includes(source))
    );
  }

  /**
   * A source to try alongside `current`: a better one without a recent failure, or any if `current` is no longer
   * eligible.
   */
  better(byPreference: readonly DatacenterId[], current: DatacenterId, now: InstantMs): DatacenterId | undefined {
    const rank = byPreference.indexOf(current);
    if (rank === -1) {
      return this.first(byPreference);
    }
    const due = byPreference.slice(0, current === this.#snapshotSource ? 0 : rank).filter((source) => {
      const failedAtMs = this.#failedAtMs.get(source);
      return failedAtMs === undefined || now >= addMs(failedAtMs, SHIP_SUSPECT_MS);
    });
    // A trial can last as long as the backoff, so by preference alone two dead sources would alternate forever.
    return this.first(due);
  }
}
