// The sequence numbers that deduplicate a client's commits.
import { broken } from "@kvorum/base";
import { type Outcome, type SequenceRange, SequenceRanges } from "@kvorum/kv";

/** Allocates sequences from 1, and tracks the watermark below which all are finished. */
export class CommitSequence {
  #next = 1;
  /** Invariant: 1 ≤ #finishedBelow ≤ #next; every sequence below it is finished. */
  #finishedBelow = 1;
  /** Finished sequences above the oldest unfinished one. Invariant: all within (#finishedBelow, #next). */
  readonly #finishedAbove = new Set<number>();
  readonly #acknowledged = new SequenceRanges();

  get finishedBelow(): number {
    return this.#finishedBelow;
  }

  /** How many results a replica must remember: from the oldest unfinished sequence to the newest. */
  get span(): number {
    return this.#next - this.#finishedBelow;
  }

  /** The sequences whose outcome the client has received. */
  get acknowledged(): readonly SequenceRange[] {
    return this.#acknowledged.ranges;
  }

  draw(): number {
    return this.#next++;
  }

  /** The client will not retry this one any more. One whose outcome it does not know is finished and not acknowledged. */
  finish(sequence: number, outcome: Outcome): void {
    if (!(sequence >= this.#finishedBelow && sequence < this.#next)) {
      broken(`sequence ${sequence} is unfinished, found ${this.#finishedBelow}..${this.#next}`);
    }
    if (outcome.kind === "committed" || outcome.kind === "check_failed") {
      this.#acknowledged.add(sequence);
    }
    if (sequence > this.#finishedBelow) {
      this.#finishedAbove.add(sequence);
      return;
    }
    this.#finishedBelow++;
    while (this.#finishedAbove.delete(this.#finishedBelow)) {
      this.#finishedBelow++;
    }
  }
}
