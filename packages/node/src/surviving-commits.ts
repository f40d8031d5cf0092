// Tracks client commits on the surviving lineage since a fork: whether a branch's commit was retried by its client, or
// still can be.
//
// The log is interpreted as by the state machine: a command whose sequence was already declared finished had no effect,
// and is ignored.
import { type ClientId, createLogIndex, type LogIndex } from "@kvorum/base";
import type { Versionstamp } from "@kvorum/keyspace";
import { COMMIT_WINDOW_MAX, type CommitId } from "@kvorum/kv";
import type { SinceFork } from "@kvorum/protocol";
import type { CommitRecord } from "@kvorum/replica";

/** This node's log. Implemented by Replica. */
export interface SurvivingLog {
  readonly status: { readonly firstIndex: LogIndex; readonly appliedIndex: LogIndex };
  /** The commit records of the applied entries from..to that are still in the log. */
  commitRecords(from: LogIndex, to: LogIndex): Iterable<readonly CommitRecord[]>;
}

interface Client {
  floor: number;
  /** Where each sequence first appears. */
  readonly settled: Map<number, Versionstamp>;
}

/** Mutable: `read` adds the entries applied since the last call. */
export class SurvivingCommits {
  readonly #log: SurvivingLog;
  readonly #clients = new Map<ClientId, Client>();
  readonly #isComplete: boolean;
  #next: LogIndex;

  /** @param sinceFork from the leader's log, which may have entries that this node's lacks */
  constructor(log: SurvivingLog, forkIndex: LogIndex, sinceFork: SinceFork | null) {
    this.#log = log;
    this.#next = createLogIndex(forkIndex + 1);
    this.#isComplete = log.status.firstIndex <= (sinceFork?.lastIndex ?? forkIndex) + 1;
    for (const record of sinceFork?.commits ?? []) {
      this.#take(record);
    }
  }

  /** Whether every entry since the fork is known. If not, only the state machine can reject a duplicate. */
  get isComplete(): boolean {
    return this.#isComplete;
  }

  read(): void {
    const { appliedIndex } = this.#log.status;
    for (const records of this.#log.commitRecords(this.#next, appliedIndex)) {
      for (const record of records) {
        this.#take(record);
      }
    }
    this.#next = createLogIndex(Math.max(this.#next, appliedIndex + 1));
  }

  /** Whether its client has declared it finished, so that it would be rejected under its own id. */
  isFinished({ clientId, sequence }: CommitId): boolean {
    return this.#isComplete && sequence < (this.#clients.get(clientId)?.floor ?? 1);
  }

  /** Undefined unless the client has retried it, or it was applied from the branch. */
  findVersionstamp({ clientId, sequence }: CommitId): Versionstamp | undefined {
    return this.#clients.get(clientId)?.settled.get(sequence);
  }

  #take({ versionstamp, clientId, sequence, finishedBelow }: CommitRecord): void {
    if (clientId === null) {
      return;
    }
    const client = this.#clients.getOrInsertComputed(clientId, () => ({ floor: 1, settled: new Map() }));
    client.floor = Math.max(client.floor, finishedBelow, sequence - COMMIT_WINDOW_MAX + 1);
    if (sequence >= client.floor && !client.settled.has(sequence)) {
      client.settled.set(sequence, versionstamp);
    }
  }
}
