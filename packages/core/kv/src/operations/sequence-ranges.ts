// The acknowledged commits of one client, as ranges of sequences, since most are consecutive. The size is bounded by
// evicting the oldest ranges, which then count as unacknowledged.
import { AUDIT_SEQUENCE_RANGES_MAX } from "../limits.ts";

/** Inclusive at both ends. 1 ≤ first ≤ last. */
export interface SequenceRange {
  readonly first: number;
  readonly last: number;
}

export class SequenceRanges {
  /**
   * Invariant: ascending, with a gap of at least one sequence between ranges. Replaced by a new array on each change.
   */
  #ranges: readonly SequenceRange[] = [];

  get ranges(): readonly SequenceRange[] {
    return this.#ranges;
  }

  add(sequence: number): void {
    // Nearly every commit extends the newest range, which needs one copy instead of five.
    const newest = this.#ranges.at(-1);
    if (newest?.last === sequence - 1) {
      this.#ranges = this.#ranges.with(-1, { first: newest.first, last: sequence });
      return;
    }
    if (includesSequence(this.#ranges, sequence)) {
      return;
    }
    const before = this.#ranges.filter(({ last }) => last < sequence - 1);
    const after = this.#ranges.filter(({ first }) => first > sequence + 1);
    const touching = this.#ranges.slice(before.length, this.#ranges.length - after.length);
    const first = Math.min(sequence, touching[0]?.first ?? sequence);
    const last = Math.max(sequence, touching.at(-1)?.last ?? sequence);
    this.#ranges = [...before, { first, last }, ...after].slice(-AUDIT_SEQUENCE_RANGES_MAX);
  }
}

export function includesSequence(ranges: readonly SequenceRange[], sequence: number): boolean {
  return ranges.some(({ first, last }) => first <= sequence && sequence <= last);
}
