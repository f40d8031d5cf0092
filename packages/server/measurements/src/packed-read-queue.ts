// A FIFO queue of reads that await their verdicts.
//
// A read waits for the next entry or heartbeat, long enough for the garbage collector to copy its objects twice. The point reads of
// one loop iteration usually differ only in their keys, so all but the first are stored as bytes.
import { ByteReader, ByteWriter, Fifo, type InstantMs, mustExist, successorOf } from "@kvorum/base";
import { isSingleKeyRange } from "@kvorum/keyspace";
import type { ServedRead } from "@kvorum/replica";
import { PendingRead } from "./pending-read.ts";

interface Batch {
  readonly first: PendingRead;
  /** The keys of the reads after the first; null if there are none. */
  keys: ByteWriter | null;
}

const READER_OPTIONS = { what: "keys of pending reads", code: "invariant_broken" } as const;

export class PackedReadQueue {
  readonly #batches = new Fifo<Batch>();
  /** The newest batch, until its first read is taken. */
  #open: Batch | null = null;
  /** The remainder of a batch whose first read was taken. Invariant: it has a key left. */
  #rest: { readonly first: PendingRead; readonly keys: ByteReader } | null = null;
  #length = 0;

  get length(): number {
    return this.#length;
  }

  /** When the oldest read was served; undefined if the queue is empty. */
  get oldestAtMs(): InstantMs | undefined {
    return (this.#rest ?? this.#batches.first)?.first.readAtMs;
  }

  /** `take` may return a copy of the read, so do not change it in between. */
  push(read: PendingRead): void {
    this.#length += 1;
    const open = this.#open;
    const key = findPackableKey(read);
    if (open !== null && key !== undefined && hasSameContext(open.first, read)) {
      open.keys ??= new ByteWriter();
      open.keys.bytes(key);
    } else {
      this.#open = { first: read, keys: null };
      this.#batches.push(this.#open);
    }
  }

  /** Precondition: the queue is not empty. */
  take(): PendingRead {
    this.#length -= 1;
    if (this.#rest !== null) {
      const { first, keys } = this.#rest;
      const start = keys.bytes();
      this.#rest = keys.remaining === 0 ? null : this.#rest;
      return new PendingRead(first, [{ start, end: successorOf(start), limit: 1, reverse: false }]);
    }
    const { first, keys } = mustExist(this.#batches.take(), "a pending read");
    this.#open = this.#batches.length === 0 ? null : this.#open;
    this.#rest = keys === null ? null : { first, keys: new ByteReader(keys.take(), READER_OPTIONS) };
    return first;
  }
}

/** The key of a point read that has missed nothing so far. */
function findPackableKey({ ranges, stalenessMs }: PendingRead): Uint8Array | undefined {
  const range = ranges.length === 1 && stalenessMs === 0 ? ranges[0] : undefined;
  return range?.limit === 1 && !range.reverse && isSingleKeyRange(range) ? range.start : undefined;
}

function hasSameContext(one: ServedRead, other: ServedRead): boolean {
  return (
    one.readAtMs === other.readAtMs &&
    one.position.index === other.position.index &&
    one.position.epoch === other.position.epoch &&
    one.kind === other.kind &&
    one.level === other.level &&
    one.clientRegion === other.clientRegion &&
    one.source === other.source &&
    one.database === other.database &&
    one.audit === other.audit
  );
}
