// Finds the versions that a read missed: those of the keys it covered that were committed before it, and not in the state it saw.
import { countBefore } from "@kvorum/base";
import { journalKeyOf } from "@kvorum/measurements";
import { MISSED_VERSIONS_MAX } from "../limits.ts";
import { type EventualRead, keyTextOf } from "../recording/eventual-reads.ts";
import type { CommitBound, CommitHistory, Span } from "./commit-history.ts";

export interface Missed {
  /** At most MISSED_VERSIONS_MAX. */
  readonly versions: number;
  /** Since the commit of the first; 0 if there is none. */
  readonly stalenessMs: number;
  /** The position of the last in the history; -1 if there is none, or it is unknown. */
  readonly last: number;
}

export class MissedVersions {
  readonly #history: CommitHistory;
  /** Positions in the history, ascending. */
  readonly #writesByKey = new Map<string, number[]>();
  /** The positions of the commits whose keys are unknown. */
  readonly #unknown: number[] = [];
  #sortedKeys: readonly string[] | null = null;

  constructor(history: CommitHistory) {
    this.#history = history;
    for (const [at, { logged }] of history.commits.entries()) {
      if (logged?.keys == null) {
        this.#unknown.push(at);
      }
      for (const key of logged?.keys ?? []) {
        this.#writesByKey.getOrInsertComputed(key, () => []).push(at);
      }
    }
  }

  /** The versions that the read certainly missed, if it was served at `servedAtMs` or later. */
  atLeast(read: EventualRead, servedAtMs: number): Missed {
    return this.#find(read, servedAtMs, "latestMs");
  }

  /** The versions that the read may have missed, if it was served at `servedAtMs` or earlier. */
  atMost(read: EventualRead, servedAtMs: number): Missed {
    const missed = this.#find(read, servedAtMs, "earliestMs");
    return read.index < this.#history.base.index
      ? { versions: Math.max(1, missed.versions), stalenessMs: Infinity, last: -1 }
      : missed;
  }

  #find(read: EventualRead, servedAtMs: number, bound: CommitBound): Missed {
    let versions = 0;
    let first = Infinity;
    let last = -1;
    for (const span of this.#history.missedBy(read, servedAtMs, bound)) {
      const dropped = keyTextOf(journalKeyOf(read.database, new Uint8Array(0)));
      const keys = new Set([
        dropped,
        ...read.covered.flatMap((it) => (typeof it === "string" ? it : this.#keysIn(it, span))),
      ]);
      const lists = [...keys].map((key) => this.#writesByKey.get(key) ?? []);
      for (const writes of bound === "earliestMs" ? [...lists, this.#unknown] : lists) {
        const from = countBefore(writes, (at) => at < span.from);
        const count = countBefore(writes, (at) => at < span.to, from) - from;
        versions += count;
        first = count > 0 ? Math.min(first, writes[from] ?? first) : first;
        last = count > 0 ? Math.max(last, writes[from + count - 1] ?? last) : last;
      }
    }
    const stalenessMs = servedAtMs - (this.#history.commits[first]?.[bound] ?? servedAtMs);
    return { versions: Math.min(versions, MISSED_VERSIONS_MAX), stalenessMs, last };
  }

  /** Includes the range's keys that the span wrote. Looks at whichever is shorter, the span or the range. */
  #keysIn([start, end]: readonly [string, string], { from, to }: Span): readonly string[] {
    this.#sortedKeys ??= [...this.#writesByKey.keys()].sort();
    const [first = 0, last = 0] = [start, end].map((limit) =>
      countBefore(this.#sortedKeys ?? [], (key) => key < limit),
    );
    if (last - first <= to - from) {
      return this.#sortedKeys.slice(first, last);
    }
    const found: string[] = [];
    for (let at = from; at < to && found.length < MISSED_VERSIONS_MAX; at++) {
      found.push(...(this.#history.commits[at]?.logged?.keys ?? []).filter((key) => start <= key && key < end));
    }
    return found;
  }
}
