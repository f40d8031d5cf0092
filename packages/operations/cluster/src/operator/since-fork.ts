// What the surviving log says about a quarantined branch. A deleted key leaves no trace in the state, so only the log shows it.
import { bytesToHex, type ClientId, type LogIndex } from "@kvorum/base";
import { createVersionstamp, type Versionstamp } from "@kvorum/keyspace";
import { type AtomicWrite, type Command, decodeCommand, decodePayload, replacesValue } from "@kvorum/kv";
import type { DatabaseKey, NodeLogPage, SinceFork } from "@kvorum/protocol";
import { decodeEntry, type Entry } from "@kvorum/raft";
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
      keys.take(entry);
    }
  }
  return { lastIndex: next - 1, commits: commits.list(), ...keys.list() };
}

/** A client may have made millions of other commits. Of those, only the one that declares the most sequences finished matters. */
class RelevantCommits {
  readonly #sequences = new Map<ClientId | null, Set<number>>();
  readonly #furthest = new Map<ClientId | null, CommitRecord>();
  readonly #records = new Set<CommitRecord>();

  constructor(writes: readonly AtomicWrite[]) {
    for (const { clientId, sequence } of writes.flatMap(({ commitId }) => commitId ?? [])) {
      this.#sequences.getOrInsertComputed(clientId, () => new Set<number>()).add(sequence);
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
  /** The branch's keys, by database and hex. */
  readonly #keys = new Map<string, Map<string, DatabaseKey>>();
  readonly #written = new Set<DatabaseKey>();
  readonly #replacedAt = new Map<DatabaseKey, Versionstamp>();

  constructor(writes: readonly AtomicWrite[]) {
    for (const { database = "", mutations } of writes) {
      const keys = this.#keys.getOrInsertComputed(database, () => new Map<string, DatabaseKey>());
      for (const { key } of mutations) {
        keys.set(bytesToHex(key), { database, key });
      }
    }
  }

  take({ epoch, index, payload }: Entry): void {
    for (const [position, command] of decodePayload(payload).map(decodeCommand).entries()) {
      for (const { key, isReplaced } of this.#changesOf(command)) {
        this.#written.add(key);
        if (isReplaced) {
          this.#replacedAt.set(key, createVersionstamp({ epoch, index, position }));
        }
      }
    }
  }

  list(): Pick<SinceFork, "writtenKeys" | "replacedKeys"> {
    return {
      writtenKeys: [...this.#written],
      replacedKeys: [...this.#replacedAt].map(([key, versionstamp]) => ({ ...key, versionstamp })),
    };
  }

  #changesOf(command: Command): readonly { readonly key: DatabaseKey; readonly isReplaced: boolean }[] {
    if (command.kind === "drop_database") {
      return [...(this.#keys.get(command.database)?.values() ?? [])].map((key) => ({ key, isReplaced: true }));
    }
    if (command.kind !== "write") {
      return [];
    }
    const keys = this.#keys.get(command.write.database ?? "");
    return command.write.mutations.flatMap((mutation) => {
      const key = keys?.get(bytesToHex(mutation.key));
      return key === undefined ? [] : [{ key, isReplaced: replacesValue(mutation) }];
    });
  }
}
