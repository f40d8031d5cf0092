// What the surviving log says about a quarantined branch. A deleted key leaves no trace in the state, so only the log shows it.
import { bytesToHex, type ClientId, type LogIndex } from "@kvorum/base";
import { type AtomicWrite, type Command, decodeCommand, decodePayload } from "@kvorum/kv";
import type { DatabaseKey, NodeLogPage, SinceFork } from "@kvorum/protocol";
import { decodeEntry } from "@kvorum/raft";
import { type CommitRecord, commitRecordsOf } from "@kvorum/replica";

type ReadLog = (fromIndex: number) => Promise<Pick<NodeLogPage, "appliedIndex" | "frames">>;

/**
 * The log does not say whether a command's checks passed, so a key counts as written even if they failed.
 * @param writes those of the branch
 * @returns null if the log since the fork is compacted
 */
export async function readSinceFork(
  readLog: ReadLog,
  forkIndex: LogIndex,
  writes: readonly AtomicWrite[],
): Promise<SinceFork | null> {
  const commits = new RelevantCommits(writes);
  const keys = new WrittenKeys(writes);
  let next = forkIndex + 1;
  for (let lastIndex = Number.POSITIVE_INFINITY; next <= lastIndex;) {
    const { appliedIndex, frames } = await readLog(next);
    lastIndex = Math.min(lastIndex, appliedIndex);
    if (frames.length === 0 && next <= lastIndex) {
      return null;
    }
    next += frames.length;
    for (const entry of frames.map(decodeEntry).filter(({ kind }) => kind === "commands")) {
      commits.take(commitRecordsOf(entry));
      keys.take(decodePayload(entry.payload).map(decodeCommand));
    }
  }
  return { lastIndex: next - 1, commits: commits.list(), writtenKeys: keys.list() };
}

/** A client may have made millions of other commits. Of those, only the one that declares the most sequences finished matters. */
class RelevantCommits {
  readonly #sequences = new Map<ClientId | null, Set<number>>();
  readonly #furthest = new Map<ClientId | null, CommitRecord>();
  readonly #records = new Set<CommitRecord>();

  constructor(writes: readonly AtomicWrite[]) {
    for (const { clientId, sequence } of writes.flatMap(({ commitId }) => commitId ?? [])) {
      this.#sequences.set(clientId, (this.#sequences.get(clientId) ?? new Set<number>()).add(sequence));
    }
  }

  take(records: readonly CommitRecord[]): void {
    for (const record of records.filter(({ clientId }) => this.#sequences.has(clientId))) {
      const furthest = this.#furthest.get(record.clientId) ?? record;
      if (this.#sequences.get(record.clientId)?.has(record.sequence)) {
        this.#records.add(furthest).add(record);
      }
      this.#furthest.set(record.clientId, record.finishedBelow > furthest.finishedBelow ? record : furthest);
    }
  }

  list(): readonly CommitRecord[] {
    return [...new Set([...this.#records, ...this.#furthest.values()])];
  }
}

class WrittenKeys {
  /** The branch's keys that no command has touched so far, by database and hex. */
  readonly #untouched = new Map<string, Map<string, DatabaseKey>>();
  readonly #written: DatabaseKey[] = [];

  constructor(writes: readonly AtomicWrite[]) {
    for (const { database = "", mutations } of writes) {
      const keys = this.#untouched.get(database) ?? new Map<string, DatabaseKey>();
      this.#untouched.set(database, keys);
      for (const { key } of mutations) {
        keys.set(bytesToHex(key), { database, key });
      }
    }
  }

  take(commands: readonly Command[]): void {
    for (const command of commands) {
      if (command.kind === "write") {
        const { database = "", mutations } = command.write;
        this.#touch(
          database,
          mutations.map(({ key }) => bytesToHex(key)),
        );
      } else if (command.kind === "drop_database") {
        this.#touch(command.database, [...(this.#untouched.get(command.database)?.keys() ?? [])]);
      }
    }
  }

  list(): readonly DatabaseKey[] {
    return this.#written;
  }

  #touch(database: string, hexKeys: readonly string[]): void {
    const untouched = this.#untouched.get(database);
    for (const hex of hexKeys) {
      const key = untouched?.get(hex);
      if (key !== undefined) {
        untouched?.delete(hex);
        this.#written.push(key);
      }
    }
  }
}
