// The contents of the fast log: the flushed entries and records, and the changes in flight. A crash leaves none or all of each.
import { assert, type LogIndex, type Prng } from "@kvorum/base";
import type { Entry, HardState, LogBase } from "@kvorum/raft";
import type { LineageRecord, LogAppend, LogStore } from "@kvorum/replica";
import { replacedFrom } from "../check-append.ts";
import { INITIAL_HARD_STATE } from "../hard-state-codec.ts";
import { INITIAL_LINEAGE } from "../lineage-codec.ts";
import { INITIAL_LOG_BASE, logBaseFromEntry } from "../log-base.ts";

/** The atomic change of a compaction or a reset. */
export type LogDrop =
  | { readonly kind: "compact"; readonly through: LogIndex }
  | {
      readonly kind: "reset";
      readonly base: LogBase;
      readonly change: Parameters<LogStore["reset"]>[1];
    };

export class LogFile {
  #hardState: HardState = INITIAL_HARD_STATE;
  #lineage: LineageRecord = INITIAL_LINEAGE;
  #base: LogBase = INITIAL_LOG_BASE;
  /** Invariant: entries[i] has index base.index + 1 + i. */
  #entries: Entry[] = [];
  #sizeBytes = 0;
  #unflushed: LogAppend | undefined;
  #dropping: LogDrop | undefined;

  get hardState(): HardState {
    return this.#hardState;
  }

  get lineage(): LineageRecord {
    return this.#lineage;
  }

  get base(): LogBase {
    return this.#base;
  }

  get lastIndex(): number {
    return this.#base.index + this.#entries.length;
  }

  get sizeBytes(): number {
    return this.#sizeBytes;
  }

  /** Returns a flushed entry. Undefined outside the log. */
  entryAt(index: number): Entry | undefined {
    return this.#entries[index - this.#base.index - 1];
  }

  /** Writes an append without making it durable. */
  write(append: LogAppend): void {
    assert(this.#unflushed === undefined, "at most one append is being flushed");
    this.#unflushed = append;
  }

  /** Makes the append that was written last durable. */
  flush(): void {
    assert(this.#unflushed !== undefined, "a flush follows a write");
    this.#take(this.#unflushed);
    this.#unflushed = undefined;
  }

  beginDrop(drop: LogDrop): void {
    assert(this.#dropping === undefined, "one compaction or reset at a time");
    this.#dropping = drop;
  }

  finishDrop(): void {
    assert(this.#dropping !== undefined, "a compaction or reset that was begun is finished");
    this.#drop(this.#dropping);
    this.#dropping = undefined;
  }

  /** A copy of what is flushed. */
  copy(): LogFile {
    const copy = new LogFile();
    copy.#base = this.#base;
    copy.#take({ entries: this.#entries, hardState: this.#hardState, lineage: this.#lineage });
    return copy;
  }

  /** Keeps none or all of an unflushed append, and of a drop. */
  crash(random: Prng): void {
    if (this.#dropping !== undefined) {
      if (random.integer(0, 1) === 1) {
        this.#drop(this.#dropping);
      }
      this.#dropping = undefined;
    }
    if (this.#unflushed !== undefined) {
      if (random.integer(0, 2) === 1) {
        this.#take(this.#unflushed);
      }
      this.#unflushed = undefined;
    }
  }

  #take(append: LogAppend): void {
    const start = replacedFrom(append);
    if (start !== undefined && start <= this.lastIndex) {
      this.#forget(start, this.lastIndex);
      this.#entries.length = start - this.#base.index - 1;
    }
    for (const entry of append.entries) {
      this.#entries.push(entry);
      this.#sizeBytes += entry.frame.length;
    }
    this.#hardState = append.hardState ?? this.#hardState;
    this.#lineage = append.lineage ?? this.#lineage;
  }

  #drop(drop: LogDrop): void {
    if (drop.kind === "compact") {
      const entry = this.entryAt(drop.through);
      assert(entry !== undefined, `entry ${drop.through} is there when the log is compacted through it`);
      this.#forget(this.#base.index + 1, drop.through);
      this.#entries = this.#entries.slice(drop.through - this.#base.index);
      this.#base = logBaseFromEntry(entry);
    } else {
      this.#entries = [];
      this.#sizeBytes = 0;
      this.#base = drop.base;
      this.#hardState = drop.change.hardState ?? this.#hardState;
      this.#lineage = drop.change.lineage ?? this.#lineage;
    }
  }

  /** Discards the bookkeeping of the entries from..to, which are being removed. */
  #forget(from: number, to: number): void {
    for (let index = from; index <= to; index++) {
      this.#sizeBytes -= this.entryAt(index)?.frame.length ?? 0;
    }
  }
}
