// An in-memory, run-length encoded index of a log's terms. Memory grows with the number of elections, not entries, and
// votes and appends need no disk read for `termAt`.
import { assert, broken, countBefore, createLogIndex, createTerm, type LogIndex, type Term } from "@kvorum/base";
import type { LogBase } from "@kvorum/raft";

interface TermRun {
  readonly startIndex: number;
  readonly term: Term;
}

export class TermRuns {
  #base: LogBase;
  #lastIndex: number;
  /** Invariant: startIndex and term both strictly ascend; the first run starts at or before the first entry; empty when the log is. */
  #runs: TermRun[] = [];

  /** An empty log that continues after `base`. */
  constructor(base: LogBase) {
    this.#base = base;
    this.#lastIndex = base.index;
  }

  get base(): LogBase {
    return this.#base;
  }

  get firstIndex(): LogIndex {
    return createLogIndex(this.#base.index + 1);
  }

  /** firstIndex - 1 when empty. */
  get lastIndex(): LogIndex {
    return createLogIndex(this.#lastIndex);
  }

  /** The term of an entry or of the base; undefined before the base and past the end. */
  termAt(index: LogIndex): Term | undefined {
    if (index === this.#base.index) {
      return createTerm(this.#base.term);
    }
    return this.holds(index) ? this.#runs[this.#runOf(index)]?.term : undefined;
  }

  /** Whether the log has an entry at `index`. */
  holds(index: number): boolean {
    return index > this.#base.index && index <= this.#lastIndex;
  }

  /** Adds entries up to `lastIndex`, all of `term`. */
  extend(lastIndex: LogIndex, term: Term): void {
    if (!(lastIndex > this.#lastIndex)) {
      broken(`a log that ends at ${this.#lastIndex} is not extended to ${lastIndex}`);
    }
    const lastTerm = this.#runs.at(-1)?.term ?? this.#base.term;
    if (!(lastTerm <= term)) {
      broken(`terms never decrease: ${lastTerm}, then ${term}`);
    }
    if (this.#runs.at(-1)?.term !== term) {
      this.#runs.push({ startIndex: this.#lastIndex + 1, term });
    }
    this.#lastIndex = lastIndex;
  }

  /** Removes the entries from `index` on. */
  truncateFrom(index: LogIndex): void {
    assert(index > this.#base.index, `the log starts after ${this.#base.index}, it cannot be cut at ${index}`);
    if (index > this.#lastIndex) {
      return;
    }
    this.#runs = this.#runs.filter((run) => run.startIndex < index);
    this.#lastIndex = index - 1;
  }

  /** Removes the entries up to the new base. */
  compact(base: LogBase): void {
    assert(base.index <= this.#lastIndex, `a log that ends at ${this.#lastIndex} is not compacted to ${base.index}`);
    this.#base = base;
    this.#runs = base.index === this.#lastIndex ? [] : this.#runs.slice(this.#runOf(base.index + 1));
  }

  /** Resets to an empty log that continues after `base`. */
  reset(base: LogBase): void {
    this.#base = base;
    this.#lastIndex = base.index;
    this.#runs = [];
  }

  /** The run that contains `index`. Most reads hit the newest run; the rest use binary search. */
  #runOf(index: number): number {
    const newest = this.#runs.length - 1;
    return (this.#runs[newest]?.startIndex ?? 0) <= index
      ? newest
      : countBefore(this.#runs, (run) => run.startIndex <= index, 1) - 1;
  }
}
