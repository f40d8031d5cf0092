// The log file of the memory disk: the flushed entries and records, and the append in flight. A crash leaves none, all
// or a torn part of that append. Recovery uses the same code as for real files.
import { assert, concatBytes, type LogIndex, type Prng } from "@kvorum/base";
import { decodeEntry, type Entry, type HardState, type LogBase } from "@kvorum/raft";
import type { LineageRecord, LogAppend, LogStore } from "@kvorum/replica";
import { replacedFrom } from "../check-append.ts";
import { INITIAL_HARD_STATE } from "../hard-state-codec.ts";
import { TAIL_VERIFIED_ENTRIES } from "../limits.ts";
import { INITIAL_LINEAGE } from "../lineage-codec.ts";
import { INITIAL_LOG_BASE, logBaseFromEntry } from "../log-base.ts";
import { findGroups, groupHeader, MARK_BYTES } from "../log-file/group.ts";
import { decodeLogChange, encodeLogChange, type LogChange } from "../log-file/log-change.ts";

const BYTE_MAX = 0xff;
/** The group mark, shared by all files here, since only one exists at a time. */
const MARK = new Uint8Array(MARK_BYTES).fill(BYTE_MAX);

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
  /** Entries corrupted by bit rot. */
  readonly #rotten = new Set<number>();
  #unflushed: LogAppend | undefined;
  #dropping: LogDrop | undefined;
  #tail: Uint8Array | undefined;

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

  /** Returns a flushed entry without reading its bytes, for example to get its term. Undefined outside the log. */
  entryAt(index: number): Entry | undefined {
    return this.#entries[index - this.#base.index - 1];
  }

  /**
   * Reads a flushed entry from its current bytes on disk.
   * @throws KvorumError data_corrupt — the bytes are corrupt
   */
  readEntry(index: number): Entry | undefined {
    const entry = this.entryAt(index);
    return entry !== undefined && this.#rotten.has(index) ? decodeEntry(withFlippedBit(entry.frame)) : entry;
  }

  /** From now on this entry reads back with a flipped bit, until it is replaced or dropped. */
  rot(index: LogIndex): void {
    this.#rotten.add(index);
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

  /** Keeps none, all or part of an unflushed append, and none or all of a drop. */
  crash(random: Prng): void {
    if (this.#dropping !== undefined) {
      if (random.integer(0, 1) === 1) {
        this.#drop(this.#dropping);
      }
      this.#dropping = undefined;
    }
    if (this.#unflushed !== undefined) {
      const remains = random.integer(0, 2);
      const bytes = groupBytesOf(this.#unflushed);
      this.#tail = remains === 0 ? undefined : remains === 1 ? bytes : tear(bytes, random);
      this.#unflushed = undefined;
    }
  }

  /**
   * Recovery on open: keeps a complete tail, discards a torn one, and verifies the last entries.
   * @throws KvorumError data_corrupt — one of them is corrupt
   */
  recover(): void {
    this.#recoverTail();
    for (const index of this.#rotten) {
      if (index > this.lastIndex - TAIL_VERIFIED_ENTRIES) {
        this.readEntry(index);
      }
    }
  }

  #recoverTail(): void {
    const tail = this.#tail;
    this.#tail = undefined;
    if (tail === undefined) {
      return;
    }
    for (const { body } of findGroups(tail, MARK, { offset: 0, number: 0 }).groups) {
      const { frames, ...change } = decodeLogChange(body);
      const entries = frames.map(({ offset, lengthBytes }) => decodeEntry(body.subarray(offset, offset + lengthBytes)));
      this.#take({ ...change, entries });
    }
  }

  #take(append: LogChange & Pick<LogAppend, "entries">): void {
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
      this.#rotten.clear();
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
      this.#rotten.delete(index);
    }
  }
}

function withFlippedBit(frame: Uint8Array): Uint8Array {
  const flipped = frame.slice();
  const position = flipped.length - 1;
  flipped[position] = (flipped[position] ?? 0) ^ 1;
  return flipped;
}

/** Encodes an append as a group, as on a real disk. */
function groupBytesOf({ entries, ...change }: LogAppend): Uint8Array {
  const { body } = encodeLogChange(change, entries);
  return concatBytes([groupHeader(MARK, 0, body), body]);
}

/** Simulates a torn write: a prefix of `bytes`, optionally followed by garbage. */
function tear(bytes: Uint8Array, random: Prng): Uint8Array {
  const kept = random.integer(0, bytes.length - 1);
  const torn = bytes.slice(0, random.integer(kept, bytes.length));
  for (let i = kept; i < torn.length; i++) {
    torn[i] = random.integer(0, BYTE_MAX);
  }
  return torn;
}
