// The end of the log in memory: contiguous entries, those not yet persisted and a bounded cache of recent ones.
import { broken, createLogIndex, type LogIndex } from "@kvorum/base";
import type { Entry } from "./entry.ts";

/** Mutable; owned by RaftLog. Invariant: entries[i].index === firstIndex + i. */
export class EntryTail {
  #entries: Entry[] = [];
  #firstIndex: LogIndex;
  #bytes = 0;

  constructor(firstIndex: LogIndex) {
    this.#firstIndex = firstIndex;
  }

  /** Index of the first entry; the next index to be appended if the tail is empty. */
  get firstIndex(): LogIndex {
    return this.#firstIndex;
  }

  /** firstIndex - 1 while empty. */
  get lastIndex(): LogIndex {
    return createLogIndex(this.#firstIndex + this.#entries.length - 1);
  }

  get bytes(): number {
    return this.#bytes;
  }

  at(index: LogIndex): Entry | undefined {
    return this.#entries[index - this.#firstIndex];
  }

  /** Total bytes of the entries from..to that are in the tail. */
  bytesOf(from: LogIndex, to: LogIndex): number {
    let bytes = 0;
    for (let index = Math.max(from, this.#firstIndex); index <= to; index++) {
      bytes += this.#entries[index - this.#firstIndex]?.frame.length ?? 0;
    }
    return bytes;
  }

  push(entry: Entry): void {
    if (entry.index !== this.lastIndex + 1) {
      broken(`entry ${entry.index} must follow ${this.lastIndex}`);
    }
    this.#entries.push(entry);
    this.#bytes += entry.frame.length;
  }

  /** Removes the entries from `index` on. If `index` precedes the first entry, the tail restarts empty at `index`. */
  truncateFrom(index: LogIndex): void {
    const kept = Math.max(0, index - this.#firstIndex);
    this.#bytes -= this.bytesOf(index, this.lastIndex);
    this.#entries.splice(kept);
    this.#firstIndex = createLogIndex(Math.min(this.#firstIndex, index));
  }

  /**
   * When the size exceeds `bytesMax`, evicts the oldest entries up to `upTo` until a quarter of it is free. This
   * amortizes the cost of shifting the array.
   */
  evict(upTo: LogIndex, bytesMax: number): void {
    if (this.#bytes <= bytesMax) {
      return;
    }
    let count = 0;
    let bytes = this.#bytes;
    for (const entry of this.#entries) {
      if (bytes <= (bytesMax * 3) / 4 || entry.index > upTo) {
        break;
      }
      bytes -= entry.frame.length;
      count++;
    }
    this.#entries.splice(0, count);
    this.#firstIndex = createLogIndex(this.#firstIndex + count);
    this.#bytes = bytes;
  }

  /** Entries from..to inclusive: at least one, then as many as fit in `bytesMax`. Both ends must be in the tail. */
  slice(from: LogIndex, to: LogIndex, bytesMax: number): readonly Entry[] {
    if (!(from >= this.#firstIndex && to <= this.lastIndex)) {
      broken(`entries ${from}..${to} lie outside the tail, ${this.#firstIndex}..${this.lastIndex}`);
    }
    const start = from - this.#firstIndex;
    const end = to - this.#firstIndex + 1;
    let bytes = 0;
    let next = start;
    for (; next < end; next++) {
      bytes += this.#entries[next]?.frame.length ?? 0;
      if (bytes > bytesMax && next > start) {
        break;
      }
    }
    return this.#entries.slice(start, next);
  }
}
