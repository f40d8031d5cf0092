// A replica's raw events, kept until a scenario has read them. No replica can measure its own lag or stale reads in every case: a
// snapshot skips entries, and a restart forgets reads. A reader of all journals can.
//
// A journal that fills up is discarded and records nothing until it is read again, so a node that no one reads pays nothing. It
// starts out recording, so that it has what a restarted node did before its reader reconnected.
import { concatBytes, crc32Of, type InstantMs, sharedUtf8 } from "@kvorum/base";
import type { AppliedPosition } from "@kvorum/kv";
import type {
  JournalCursor,
  JournalEntry,
  JournalPage,
  JournalQuorum,
  JournalRead,
  JournalStep,
} from "@kvorum/protocol";
import type { JournalStepKind, JournalWriter, ServedRead } from "@kvorum/replica";
import { JOURNAL_BYTES_MAX, JOURNAL_PAGE_BYTES, JOURNAL_RECORD_BYTES, JOURNAL_UNREAD_BYTES_MAX } from "./limits.ts";

type JournalRecord = JournalStep | JournalEntry | JournalRead | JournalQuorum;

const NO_KEY = new Uint8Array(0);

export class Journal implements JournalWriter {
  readonly #now: () => InstantMs;
  readonly #openedAtMs: number;
  /** Null while it is not recording. */
  #records: JournalRecord[] | null = [];
  /** The sequence number of the first record. */
  #sequence = 0;
  #bytes = 0;
  #bytesMax = JOURNAL_UNREAD_BYTES_MAX;
  /** The latest step of each kind, also while it is not recording. */
  readonly #positions = new Map<JournalStepKind, JournalStep>();

  constructor({ now }: { readonly now: () => InstantMs }) {
    this.#now = now;
    this.#openedAtMs = now();
  }

  get isFollowed(): boolean {
    return this.#records !== null && this.#bytesMax === JOURNAL_BYTES_MAX;
  }

  step(kind: JournalStepKind, { epoch, index }: AppliedPosition, at: Pick<JournalStep, "isLearner" | "atMs">): void {
    const step = { kind, epoch, index, atMs: at.atMs, isLearner: at.isLearner };
    if (kind === "flushed" || kind === "applied") {
      this.#positions.set(kind, step);
    }
    this.#add(step);
  }

  entry(...[entry, role]: Parameters<JournalWriter["entry"]>): void {
    if (this.#records !== null) {
      const { epoch, index, commitAtMs, sizeBytes, writtenKeys, droppedDatabases } = entry;
      const written =
        role === "learner" ? [] : [...writtenKeys, ...droppedDatabases.map((database) => ({ database, key: NO_KEY }))];
      const keys = written.map(({ database, key }) => journalKeyOf(database, key));
      this.#add({ epoch, index, commitAtMs, sizeBytes, role, keys });
    }
  }

  read(read: ServedRead): void {
    if (this.#records !== null && read.kind === "read" && read.level === "eventual") {
      this.#add({ atMs: read.readAtMs, fingerprint: readFingerprintOf(read) });
    }
  }

  quorum(quorumMs: number): void {
    if (this.#records !== null) {
      this.#add({ atMs: this.#now(), quorumMs });
    }
  }

  /** The records from the cursor on. Discards those before it. */
  page(cursor: JournalCursor | null): Omit<JournalPage, "inboundLinks"> {
    const asOfMs = this.#now();
    const read = cursor?.openedAtMs === this.#openedAtMs ? cursor.sequence - this.#sequence : -1;
    const isContinuous = this.#records !== null && read >= 0 && read <= this.#records.length;
    if (cursor === null) {
      this.#discard();
    }
    this.#records ??= this.#resume(asOfMs);
    this.#bytesMax = JOURNAL_BYTES_MAX;
    for (const record of this.#records.splice(0, isContinuous ? read : 0)) {
      this.#bytes -= bytesOf(record);
      this.#sequence += 1;
    }
    let pageBytes = 0;
    const count = this.#records.findIndex((record) => {
      const isFull = pageBytes >= JOURNAL_PAGE_BYTES;
      pageBytes += bytesOf(record);
      return isFull;
    });
    const records = count === -1 ? this.#records : this.#records.slice(0, count);
    return {
      next: { openedAtMs: this.#openedAtMs, sequence: this.#sequence + records.length },
      isContinuous,
      hasMore: count !== -1,
      asOfMs,
      steps: records.filter((record) => "kind" in record),
      entries: records.filter((record) => "keys" in record),
      reads: records.filter((record) => "fingerprint" in record),
      quorums: records.filter((record) => "quorumMs" in record),
    };
  }

  /** Begins with where the replica is now. */
  #resume(atMs: number): JournalRecord[] {
    this.#bytes = this.#positions.size * JOURNAL_RECORD_BYTES;
    return [...this.#positions.values()].map((step) => ({ ...step, atMs }));
  }

  #add(record: JournalRecord): void {
    if (this.#records !== null) {
      this.#records.push(record);
      this.#bytes += bytesOf(record);
      if (this.#bytes > this.#bytesMax) {
        this.#discard();
      }
    }
  }

  /** Skips a sequence number, so that no earlier cursor continues. */
  #discard(): void {
    this.#sequence += (this.#records?.length ?? 0) + 1;
    this.#records = null;
  }
}

/** A key with its database, ordered like the keys within it. A database name has no line feed. */
export function journalKeyOf(database: string, key: Uint8Array): Uint8Array {
  return concatBytes([sharedUtf8(`${database}\n`), key]);
}

/** Lets a client find its read in the journal, and so the time at which it was served. */
export function readFingerprintOf(
  read: Pick<ServedRead, "clientRegion" | "position"> & { readonly ranges: readonly { readonly start: Uint8Array }[] },
): number {
  return crc32Of(journalKeyOf(`${read.clientRegion} ${read.position.index}`, read.ranges[0]?.start ?? NO_KEY));
}

function bytesOf(record: JournalRecord): number {
  const keys = "keys" in record ? record.keys : [];
  return keys.reduce((sum, key) => sum + key.length + JOURNAL_RECORD_BYTES, JOURNAL_RECORD_BYTES);
}
