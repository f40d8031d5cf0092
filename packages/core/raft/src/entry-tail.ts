// The end of the log in memory: contiguous entries, those not yet persisted and a bounded cache of recent ones.
import { broken, createLogIndex, type LogIndex } from "@kvorum/base";
import type { Entry } from "./entry.ts";
import { ENTRY_OBJECT_BYTES, TAIL_BYTES_MAX, TAIL_UNNEEDED_BYTES_MAX } from "./limits.ts";

/** Mutable; owned by one log. Invariant: entries[i].index === firstIndex + i. */
export class EntryTail {
  #entries: Entry[] = [];
  #firstIndex: LogIndex;
  #memoryBytes = 0;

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

  at(index: LogIndex): Entry | undefined {
    return this.#entries[index - this.#firstIndex];
  }

  /** Total bytes of the frames from..to that are in the tail. */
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
    this.#memoryBytes += memoryBytesOf(entry, this.#entries.at(-1));
    this.#entries.push(entry);
  }

  /** Removes the entries from `index` on. If `index` precedes the first entry, the tail restarts empty at `index`. */
  truncateFrom(index: LogIndex): void {
    const kept = Math.max(0, index - this.#firstIndex);
    this.#entries.slice(kept).forEach((entry, i) => {
      this.#memoryBytes -= memoryBytesOf(entry, this.#entries[kept + i - 1]);
    });
    this.#entries.splice(kept);
    this.#firstIndex = createLogIndex(Math.min(this.#firstIndex, index));
  }

  /** Keeps the tail within its limit, as far as the entries through `storedIndex` allow. */
  evict(storedIndex: LogIndex): void {
    if (this.#memoryBytes > TAIL_BYTES_MAX) {
      this.#shrink(storedIndex, TAIL_BYTES_MAX);
    }
  }

  /** Drops all but the latest of the stored entries that nothing needs. `findUnneededIndex` returns the last of them. */
  evictUnneeded(findUnneededIndex: () => number): void {
    if (this.#memoryBytes > TAIL_UNNEEDED_BYTES_MAX) {
      this.#shrink(findUnneededIndex(), TAIL_UNNEEDED_BYTES_MAX);
    }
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

  /** Frees a quarter of the limit at once, which amortizes the cost of shifting the array. */
  #shrink(throughIndex: number, bytesMax: number): void {
    let count = 0;
    for (const entry of this.#entries) {
      if (this.#memoryBytes <= (bytesMax * 3) / 4 || entry.index > throughIndex) {
        break;
      }
      this.#memoryBytes -= memoryBytesOf(entry, this.#entries[++count]);
    }
    this.#entries.splice(0, count);
    this.#firstIndex = createLogIndex(this.#firstIndex + count);
  }
}

/**
 * The memory that an entry adds to that of its neighbour. A received frame is a view, and keeps its whole buffer alive: the
 * message, or a pool of 64 KiB that it shares with other messages.
 */
function memoryBytesOf({ frame }: Entry, neighbour: Entry | undefined): number {
  return ENTRY_OBJECT_BYTES + (frame.buffer === neighbour?.frame.buffer ? 0 : frame.buffer.byteLength);
}
