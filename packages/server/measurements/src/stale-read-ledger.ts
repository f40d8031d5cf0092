// Checks every eventual read exactly, after the fact, against the log.
//
// The ledger keeps the eventual reads that a replica served. If the replica later applies a write that a read covered, with a
// commit time before the read, that read was stale by (read time - commit time). Commit times never decrease along the
// log, so a verdict is final once an entry committed at or after the read is applied, or the replica is known to be
// complete as of a later instant. Reads are indexed by key only when a late entry requires it, so a replica that keeps
// up pays only for the queue.
//
// A read is undecided if the replica never learns what it missed, or when that was committed. It then counts at the most that it
// can have been stale, never as fresh.
//
// Whether a missed version violates a session guarantee follows from the client's metadata (missed-version.ts). Fresh
// reads incur no such cost.
import { compareBytes, createInstantMs, Fifo, type InstantMs } from "@kvorum/base";
import { createVersionstamp, isSingleKeyRange } from "@kvorum/keyspace";
import type { ReadRange, WrittenKey, WrittenVersion } from "@kvorum/kv";
import type { EntryWrites, ReadObserver, ServedRead } from "@kvorum/replica";
import { STALE_READS_PENDING_MAX } from "./limits.ts";
import type { CommittedVersion } from "./missed-version.ts";
import { PackedReadQueue } from "./packed-read-queue.ts";
import { PendingRead } from "./pending-read.ts";
import { ReadGroup } from "./read-group.ts";
import type { ReadVerdict } from "./read-verdict.ts";

type Covered = Pick<ServedRead, "database" | "ranges">;

export class StaleReadLedger implements ReadObserver {
  readonly #verify: (verdict: ReadVerdict) => void;
  /** The reads without a verdict are those of #indexed followed by those of #unindexed, in the order of readAtMs. */
  readonly #indexed = new Fifo<PendingRead>();
  readonly #unindexed = new PackedReadQueue();
  readonly #pointsByKey = new Map<string, ReadGroup>();
  /** By `spanTextOf`. */
  readonly #spans = new Map<string, Covered & { readonly group: ReadGroup }>();
  #unjudged = 0;
  #completeAsOfMs = createInstantMs(0);

  constructor(verify: (verdict: ReadVerdict) => void) {
    this.#verify = verify;
  }

  /** Reads that were left undecided. */
  get unjudged(): number {
    return this.#unjudged;
  }

  /** Reads that were served and have no verdict yet. */
  get awaiting(): number {
    return this.#indexed.length + this.#unindexed.length;
  }

  served(read: ServedRead, missed: readonly EntryWrites[] = []): void {
    if (this.awaiting >= STALE_READS_PENDING_MAX) {
      this.#leaveOldestUndecided(this.#completeAsOfMs);
    }
    const pending = new PendingRead(read);
    for (const writes of missed) {
      missWrites(pending, writes);
    }
    this.#unindexed.push(pending);
  }

  /** When the oldest read without a verdict was served; null if there is none. */
  get awaitingSinceMs(): InstantMs | null {
    return this.#indexed.first?.readAtMs ?? this.#unindexed.oldestAtMs ?? null;
  }

  /** Records an applied entry, which a pending read may already have seen. */
  applied(writes: EntryWrites): void {
    this.completeAsOf(writes.commitAtMs);
    if (!Number.isNaN(writes.commitAtMs)) {
      this.#forEachAffected(
        writes,
        (group, version) => group.miss(version),
        (read) => read.miss(dropOf(read, writes)),
      );
    }
  }

  appliedUntimed(writes: EntryWrites | null, sinceMs: InstantMs): void {
    if (writes !== null) {
      const visit = (read: PendingRead): void => {
        if (read.position.index < writes.index) {
          read.leaveUndecided(sinceMs);
        }
      };
      this.#forEachAffected(writes, (group) => group.reads.forEach(visit), visit);
      return;
    }
    while (this.awaiting > 0) {
      this.#leaveOldestUndecided(sinceMs);
    }
  }

  /** Everything committed before `asOfMs` has been applied, so reads up to then get their verdict. NaN is ignored. */
  completeAsOf(asOfMs: InstantMs): void {
    this.#completeAsOfMs = Number.isNaN(asOfMs) ? this.#completeAsOfMs : asOfMs;
    while ((this.awaitingSinceMs ?? Number.NaN) <= asOfMs) {
      this.#finish(this.#takeOldest());
    }
  }

  #forEachAffected(
    writes: EntryWrites,
    visitGroup: (group: ReadGroup, version: CommittedVersion) => void,
    visitDropped: (read: PendingRead) => void,
  ): void {
    if (this.awaiting === 0) {
      return;
    }
    this.#indexPending();
    for (const written of writes.writtenKeys) {
      const version = versionOf(written, writes);
      const points = this.#pointsByKey.get(textOf(written));
      if (points !== undefined) {
        visitGroup(points, version);
      }
      for (const span of this.#spans.values()) {
        if (reads(span, written)) {
          visitGroup(span.group, version);
        }
      }
    }
    for (const dropped of writes.droppedDatabases) {
      for (const read of this.#indexed.toArray().filter(({ database }) => database === dropped)) {
        visitDropped(read);
      }
    }
  }

  #leaveOldestUndecided(sinceMs: InstantMs): void {
    const read = this.#takeOldest();
    read.leaveUndecided(sinceMs);
    this.#finish(read);
  }

  #finish(read: PendingRead): void {
    this.#unjudged += read.isUndecided ? 1 : 0;
    this.#verify(read);
  }

  #indexPending(): void {
    while (this.#unindexed.length > 0) {
      const read = this.#unindexed.take();
      this.#indexed.push(read);
      if (read.ranges.every(isSingleKeyRange)) {
        for (const range of read.ranges) {
          const text = textOf({ database: read.database, key: range.start });
          this.#pointsByKey.getOrInsertComputed(text, () => new ReadGroup()).add(read);
        }
      } else {
        const text = spanTextOf(read);
        const span = this.#spans.getOrInsertComputed(text, () => ({
          database: read.database,
          ranges: read.ranges,
          group: new ReadGroup(),
        }));
        span.group.add(read);
      }
    }
  }

  #takeOldest(): PendingRead {
    const read = this.#indexed.take();
    if (read === undefined) {
      return this.#unindexed.take();
    }
    if (!read.ranges.every(isSingleKeyRange)) {
      const text = spanTextOf(read);
      const group = this.#spans.get(text)?.group;
      group?.remove(read);
      if (group?.isEmpty) {
        this.#spans.delete(text);
      }
      return read;
    }
    for (const range of read.ranges) {
      const text = textOf({ database: read.database, key: range.start });
      const group = this.#pointsByKey.get(text);
      group?.remove(read);
      if (group?.isEmpty) {
        this.#pointsByKey.delete(text);
      }
    }
    return read;
  }
}

function covers(range: ReadRange, key: Uint8Array): boolean {
  return compareBytes(range.start, key) <= 0 && compareBytes(key, range.end) < 0;
}

/** A Map key: the database name, which contains no line break, and the key with one character per byte. */
function textOf({ database, key }: WrittenKey): string {
  // A spread would iterate over the bytes, which is several times slower.
  return `${database}\n${Reflect.apply(String.fromCharCode, null, key)}`;
}

function spanTextOf({ database, ranges }: Covered): string {
  return JSON.stringify(ranges.map(({ start, end }) => [start, end].map((key) => textOf({ database, key }))));
}

function reads({ database, ranges }: Covered, written: WrittenKey): boolean {
  return database === written.database && ranges.some((range) => covers(range, written.key));
}

/** An entry without a commit time never counts as missed. */
function missWrites(read: PendingRead, writes: EntryWrites): void {
  for (const written of writes.writtenKeys.filter((key) => reads(read, key))) {
    read.miss(versionOf(written, writes));
  }
  for (const _dropped of writes.droppedDatabases.filter((database) => database === read.database)) {
    read.miss(dropOf(read, writes));
  }
}

function versionOf(written: WrittenVersion, { commands, commitAtMs }: EntryWrites): CommittedVersion {
  return { written, commands, commitAtMs };
}

/** A drop deletes everything that the read saw in its database. */
function dropOf({ database, ranges }: ServedRead, { epoch, index, commitAtMs }: EntryWrites): CommittedVersion {
  const key = ranges[0]?.start ?? new Uint8Array(0);
  const versionstamp = createVersionstamp({ epoch, index, position: 0 });
  return { written: { database, key, versionstamp }, commands: [], commitAtMs };
}
