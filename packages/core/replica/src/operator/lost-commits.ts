// Determines which commands after a fork committed, by replaying them against versionstamps only. A command whose
// checks failed was rejected, not lost; a retried one counts once, and not at all if its first attempt precedes the fork.
//
// Versionstamps of keys written after the fork follow from the commands. Those at the fork must be supplied; the
// surviving side knows most, since a record older than the failover is unchanged since the fork. A command with an
// inconclusive result counts as a commit, and makes the versions of its keys unknown. So do implicit writes: records
// removed by a sweep or written for an undelivered message.
//
// Queue steps and sweeps are not commits: a lost take or finish causes a redelivery, and the next sweep redoes a lost
// one.
import { bytesToHex, hexToBytes, type WallMs } from "@kvorum/base";
import { createVersionstamp, isSameVersion, type Versionstamp, versionstampedKey } from "@kvorum/keyspace";
import {
  type AtomicWrite,
  type Check,
  type Command,
  decodeCommand,
  decodePayload,
  type Mutation,
  type WrittenKey,
} from "@kvorum/kv";
import type { Entry } from "@kvorum/raft";
import type { CommitRecord } from "../apply/commit-records.ts";

/** A key's record at the fork: null if absent, undefined if unknown. */
export type KeyAtFork = { readonly versionstamp: Versionstamp; readonly isU64: boolean } | null | undefined;

type Attempt = Omit<CommitRecord, "versionstamp">;

export interface CommitsBeforeFork {
  /** In any order. */
  readonly records: readonly Attempt[];
  /** If false, any commit after the fork may be the retry of one that is missing here. */
  readonly isComplete: boolean;
}

export interface LostCommitsOptions {
  readonly commitsBeforeFork: CommitsBeforeFork;
  /** Looks up a key at the fork. Called only for keys that are needed before any later write to them. */
  readonly keyAtFork?: (written: WrittenKey) => KeyAtFork;
}

type Verdict = "committed" | "refused" | "open";

/** The known state of a key that was written after the fork. */
interface Known {
  /** Null: absent; undefined: not known. */
  readonly version: Versionstamp | null | undefined;
  /** Known to be a KvU64, so every sum, min and max of KvU64s is valid on it. */
  readonly isU64: boolean;
}

/** Collects commits, entry by entry, in log order. Mutable. */
export class LostCommits {
  readonly #keyAtFork: (written: WrittenKey) => KeyAtFork;
  /** Keys known to have been written after the fork, by name (nameOf). */
  readonly #known = new Map<string, Known>();
  /** Databases with no records left from the time of the fork. */
  readonly #emptied = new Set<string>();
  /** Records were written or removed implicitly, so keys not written since are unknown. */
  #isForkForgotten = false;
  /** By client: the sequences in the log, and the lowest that it had not declared finished. */
  readonly #sessions = new Map<string, { readonly sequences: Set<number>; floor: number }>();
  readonly #areRetriesKnown: boolean;
  readonly #keys = new Set<string>();
  readonly #databasesDropped = new Set<string>();
  readonly #versionstamps: Versionstamp[] = [];
  #entries = 0;
  #bytes = 0;
  #openCommits = 0;
  #possibleRetries = 0;
  #oldestTimeMs: WallMs | null = null;
  #spanMs = 0;

  constructor({ keyAtFork, commitsBeforeFork }: LostCommitsOptions) {
    this.#areRetriesKnown = commitsBeforeFork.isComplete;
    for (const attempt of commitsBeforeFork.records) {
      this.#recordAttempt(attempt);
    }
    this.#keyAtFork = keyAtFork ?? (() => undefined);
  }

  /** Entries that carried a commit. */
  get entries(): number {
    return this.#entries;
  }

  /** Bytes of the commands that were committed. */
  get bytes(): number {
    return this.#bytes;
  }

  /** Commits that may have been rejected. */
  get openCommits(): number {
    return this.#openCommits;
  }

  /** Commits whose first attempt may have survived. */
  get possibleRetries(): number {
    return this.#possibleRetries;
  }

  /** Leader time from the first to the last entry that carried a commit. */
  get spanMs(): number {
    return this.#spanMs;
  }

  /** Leader time of the first entry that carried a commit; null when none did. */
  get oldestTimeMs(): WallMs | null {
    return this.#oldestTimeMs;
  }

  get versionstamps(): readonly Versionstamp[] {
    return this.#versionstamps;
  }

  /** Keys that were written or deleted, each once, in the order of their first write. */
  get keys(): readonly WrittenKey[] {
    return [...this.#keys].map(keyOfName);
  }

  /** Dropped databases, each once, in log order. */
  get databasesDropped(): readonly string[] {
    return [...this.#databasesDropped];
  }

  /** @throws KvorumError data_corrupt — a payload or command that cannot be decoded */
  apply(entry: Entry): void {
    if (entry.kind !== "commands") {
      return;
    }
    const before = this.#versionstamps.length;
    for (const [position, bytes] of decodePayload(entry.payload).entries()) {
      const { epoch, index } = entry;
      this.#applyCommand(bytes, createVersionstamp({ epoch, index, position }));
    }
    if (this.#versionstamps.length > before) {
      this.#entries += 1;
      this.#oldestTimeMs ??= entry.leaderTimeMs;
      this.#spanMs = Math.max(this.#spanMs, entry.leaderTimeMs - this.#oldestTimeMs);
    }
  }

  #applyCommand(bytes: Uint8Array, versionstamp: Versionstamp): void {
    const command = decodeCommand(bytes);
    switch (command.kind) {
      case "write":
        if (this.#recordAttempt(command.write.commitId) && this.#applyWrite(command.write, versionstamp)) {
          this.#bytes += bytes.length;
        }
        break;
      case "drop_database":
        this.#drop(command.database);
        break;
      case "queue":
      case "sweep":
        if (mayChangeRecords(command)) {
          this.#known.clear();
          this.#isForkForgotten = true;
        }
        break;
    }
  }

  /** @returns whether it was, or may have been, committed */
  #applyWrite(write: AtomicWrite, versionstamp: Versionstamp): boolean {
    const { checks, mutations, database = "" } = write;
    const verdict = worstOf(this.#verifyChecks(checks, database), this.#verifyMutations(mutations, database));
    if (verdict === "refused") {
      return false;
    }
    this.#openCommits += verdict === "open" ? 1 : 0;
    const mayBeRetry = write.commitId !== null && !this.#areRetriesKnown;
    this.#possibleRetries += mayBeRetry ? 1 : 0;
    this.#versionstamps.push(versionstamp);
    for (const mutation of mutations) {
      const name = nameOf({ database, key: writtenKey(mutation, versionstamp) });
      this.#keys.add(name);
      this.#known.set(name, verdict === "open" || mayBeRetry ? OPEN : knownAfter(mutation, versionstamp));
    }
    return true;
  }

  #drop(database: string): void {
    this.#databasesDropped.add(database);
    this.#emptied.add(database);
    for (const name of this.#known.keys()) {
      if (keyOfName(name).database === database) {
        this.#known.delete(name);
      }
    }
  }

  /** @returns whether it was applied: a retry is not, nor an attempt that arrived after its client had abandoned it */
  #recordAttempt(attempt: Attempt | null): boolean {
    if (attempt === null || attempt.clientId === null) {
      return true;
    }
    const { clientId, sequence, finishedBelow } = attempt;
    const session = this.#sessions.getOrInsertComputed(clientId, () => ({ sequences: new Set<number>(), floor: 1 }));
    session.floor = Math.max(session.floor, finishedBelow);
    const isApplied = sequence >= session.floor && !session.sequences.has(sequence);
    session.sequences.add(sequence);
    return isApplied;
  }

  #verifyChecks(checks: readonly Check[], database: string): Verdict {
    let verdict: Verdict = "committed";
    for (const check of checks) {
      const { version } = this.#find({ database, key: check.key });
      if (version === undefined) {
        verdict = "open";
      } else if (!isSameVersion(version, check.versionstamp)) {
        return "refused";
      }
    }
    return verdict;
  }

  /**
   * A sum, min or max is rejected if the current value is incompatible. An absent key always works, as do two KvU64s.
   */
  #verifyMutations(mutations: readonly Mutation[], database: string): Verdict {
    const acceptsArithmetic = new Map<string, boolean>();
    let verdict: Verdict = "committed";
    for (const mutation of mutations) {
      const { key } = mutation;
      const name = nameOf({ database, key });
      const fits = (): boolean => {
        const { version, isU64 } = this.#find({ database, key });
        return isOfU64(mutation) && (acceptsArithmetic.get(name) ?? (isU64 || version === null));
      };
      const isArithmetic = mutation.kind === "sum" || mutation.kind === "min" || mutation.kind === "max";
      verdict = isArithmetic && !fits() ? "open" : verdict;
      acceptsArithmetic.set(name, mutation.kind === "delete" || isOfU64(mutation));
    }
    return verdict;
  }

  #find(written: WrittenKey): Known {
    const known = this.#known.get(nameOf(written));
    if (known !== undefined) {
      return known;
    }
    if (this.#isForkForgotten) {
      return OPEN;
    }
    const found = this.#emptied.has(written.database) ? null : this.#keyAtFork(written);
    return found === undefined ? OPEN : { version: found?.versionstamp ?? null, isU64: found?.isU64 ?? false };
  }
}

const OPEN: Known = { version: undefined, isU64: false };

/** A sweep removes expired records; a message whose last delivery attempt failed is written to its keys. */
function mayChangeRecords(command: Extract<Command, { readonly kind: "queue" | "sweep" }>): boolean {
  return command.kind === "sweep" || (command.step.kind === "finish" && command.step.deliveries.some(({ ok }) => !ok));
}

function writtenKey(mutation: Mutation, versionstamp: Versionstamp): Uint8Array {
  return mutation.kind === "set_versionstamped" ? versionstampedKey(mutation.key, versionstamp) : mutation.key;
}

function knownAfter(mutation: Mutation, versionstamp: Versionstamp): Known {
  return mutation.kind === "delete"
    ? { version: null, isU64: false }
    : { version: versionstamp, isU64: isOfU64(mutation) };
}

/** Whether the mutation results in a KvU64, provided that it is not rejected. */
function isOfU64(mutation: Mutation): boolean {
  switch (mutation.kind) {
    case "set":
    case "set_versionstamped":
      return mutation.value.encoding === "le64";
    case "sum":
    case "min":
    case "max":
      return mutation.operand.encoding === "le64";
    case "delete":
      return false;
  }
}

function worstOf(a: Verdict, b: Verdict): Verdict {
  const both: readonly Verdict[] = [a, b];
  return both.includes("refused") ? "refused" : both.includes("open") ? "open" : "committed";
}

/** A Map key: the key's hex digits, and the database. */
function nameOf({ database, key }: WrittenKey): string {
  return `${bytesToHex(key)} ${database}`;
}

function keyOfName(name: string): WrittenKey {
  const end = name.indexOf(" ");
  return { database: name.slice(end + 1), key: hexToBytes(name.slice(0, end)) };
}
