// Tracks client commits on the surviving lineage since a fork: whether a branch's commit was retried by its client, or
// still can be.
//
// The log is interpreted as by the state machine: a command whose sequence was already declared finished had no effect,
// and is ignored.
import { type ClientId, createLogIndex, type LogIndex } from "@kvorum/base";
import { COMMIT_WINDOW_MAX, type CommitId } from "@kvorum/kv";
import type { CommitRecord } from "@kvorum/replica";

/** This node's log. Implemented by Replica. */
export interface SurvivingLog {
  readonly status: { readonly firstIndex: LogIndex; readonly appliedIndex: LogIndex };
  /** The commit records of the applied entries from..to that are still in the log. */
  commitRecords(from: LogIndex, to: LogIndex): Iterable<readonly CommitRecord[]>;
}

export type CommitDisposition =
  /** The client retried it, or it was applied from the branch, so it has an outcome. */
  | "settled"
  /** Never retried, and the client declared it finished. It would be rejected under its own id. */
  | "finished"
  /** The write can be committed under its own id, as far as is known. */
  | "open";

interface Client {
  floor: number;
  readonly settled: Set<number>;
}

/** Mutable: `read` adds the entries applied since the last call. */
export class SurvivingCommits {
  readonly #log: SurvivingLog;
  readonly #clients = new Map<ClientId, Client>();
  readonly #isComplete: boolean;
  #next: LogIndex;

  constructor(log: SurvivingLog, forkIndex: LogIndex) {
    this.#log = log;
    this.#next = createLogIndex(forkIndex + 1);
    this.#isComplete = log.status.firstIndex <= this.#next;
  }

  /** Whether the log still has every entry since the fork. If not, only the state machine can reject a duplicate. */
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

  fateOf({ clientId, sequence }: CommitId): CommitDisposition {
    const client = this.#clients.get(clientId);
    if (client?.settled.has(sequence)) {
      return "settled";
    }
    return this.#isComplete && client !== undefined && sequence < client.floor ? "finished" : "open";
  }

  #take({ clientId, sequence, finishedBelow }: CommitRecord): void {
    if (clientId === null) {
      return;
    }
    const client = this.#clients.get(clientId) ?? { floor: 1, settled: new Set() };
    this.#clients.set(clientId, client);
    client.floor = Math.max(client.floor, finishedBelow, sequence - COMMIT_WINDOW_MAX + 1);
    if (sequence >= client.floor) {
      client.settled.add(sequence);
    }
  }
}
