// Applies a branch to a fake cluster with the state machine's deduplication rules: each sequence applies once, and none
// that its client has declared finished. Every submitted command is logged, even if rejected.
import { createEpoch, createLogIndex, type LogIndex, parseDatacenterId, parseRegion } from "@kvorum/base";
import { createVersionstamp, type Versionstamp } from "@kvorum/keyspace";
import type { AtomicWrite, CommitId, Gateway, Outcome } from "@kvorum/kv";
import type { BranchApplyProgress } from "@kvorum/protocol";
import type { CommitRecord } from "@kvorum/replica";
import { expect, test } from "vitest";
import { applyBranch } from "./branch-application.ts";
import type { SurvivingLog } from "./surviving-commits.ts";
import { BRANCH, BRANCHES, CLIENT, writeOf } from "./testing/branch.ts";

const REGION = parseRegion("here");

class Cluster implements Gateway {
  readonly log: SurvivingLog;
  /** The keys' sequence numbers, in the order applied. */
  readonly applied: number[] = [];
  /** Outcomes to return for the next commits instead of applying them. */
  readonly failures: Outcome[] = [];
  /** First index that the log still holds. */
  firstIndex = createLogIndex(1);
  readonly #records: CommitRecord[] = [];
  readonly #results = new Map<string, Versionstamp>();
  readonly #floors = new Map<string, number>();

  constructor() {
    const firstIndex = (): LogIndex => this.firstIndex;
    const appliedIndex = (): LogIndex => this.#index;
    const records = this.#records;
    this.log = {
      get status() {
        return { firstIndex: firstIndex(), appliedIndex: appliedIndex() };
      },
      commitRecords: (from) => [records.slice(Math.max(0, from - 5))],
    };
  }

  get #index(): LogIndex {
    return createLogIndex(4 + this.#records.length);
  }

  submit(operation: Parameters<Gateway["submit"]>[0], _context: unknown, onOutcome: (outcome: Outcome) => void): void {
    if (operation.kind === "read") {
      const provenance = { region: REGION, datacenter: parseDatacenterId("dc-a"), ageMs: 0, strong: true };
      onOutcome({ kind: "read", ranges: [[]], provenance: { ...provenance, versionstamp: stampOf(this.#index) } });
      return;
    }
    if (operation.kind !== "commit") {
      throw new Error(`a branch is applied by commits, found a ${operation.kind}`);
    }
    onOutcome(this.failures.shift() ?? this.take(operation.write));
  }

  /** Commits a write from a client or from applyBranch, one entry per commit. */
  take(write: AtomicWrite): Outcome {
    const commitId = write.commitId ?? { clientId: CLIENT, sequence: 1, finishedBelow: 1 };
    const { clientId, sequence, finishedBelow } = commitId;
    const name = `${clientId} ${sequence}`;
    const floor = Math.max(this.#floors.get(clientId) ?? 1, finishedBelow);
    this.#floors.set(clientId, floor);
    const versionstamp = stampOf(createLogIndex(this.#index + 1));
    this.#records.push({ versionstamp, clientId, sequence, finishedBelow });
    if (sequence < floor) {
      return { kind: "failed", code: "sequence_reused", message: "finished", leader: null };
    }
    const known = this.#results.get(name);
    if (known === undefined) {
      this.#results.set(name, versionstamp);
      this.applied.push(...sequencesOf(write));
    }
    return { kind: "committed", versionstamp: known ?? versionstamp, datacentersDurable: 2 };
  }

  async applyBranch(): Promise<BranchApplyProgress | undefined> {
    const parts = { branches: BRANCHES, gateway: this, log: this.log, region: REGION };
    return (await Array.fromAsync(applyBranch(parts, { id: BRANCH.id, sinceFork: null }))).at(-1);
  }
}

function stampOf(index: LogIndex): Versionstamp {
  return createVersionstamp({ epoch: createEpoch(1), index, position: 0 });
}

/** Identifies the client's write by the key that it deletes. */
function sequencesOf({ mutations }: AtomicWrite): readonly number[] {
  return [1, 2, 3].filter((sequence) =>
    mutations.some(({ key }) => Buffer.from(key).equals(Buffer.from(writeOf(sequence).mutations[0]?.key ?? []))),
  );
}

/** A client write after those of the branch, which declares all sequences below `finishedBelow` finished. */
function laterWrite(sequence: number, finishedBelow: number): AtomicWrite {
  const commitId: CommitId = { clientId: CLIENT, sequence, finishedBelow };
  return { commitId, checks: [], mutations: [] };
}

test("applyBranch: commands are committed in order under their original ids, and never twice", async () => {
  const cluster = new Cluster();
  expect(await cluster.applyBranch()).toMatchObject({ applied: 3, alreadyThere: 0, refused: 0 });
  expect(await cluster.applyBranch()).toMatchObject({ applied: 0, alreadyThere: 3, refused: 0 });
  expect(cluster.applied).toEqual([1, 2, 3]);
  // A client that is still retrying gets the result of the reapplied commit.
  cluster.take(writeOf(2));
  expect(cluster.applied).toEqual([1, 2, 3]);
});

test("applyBranch: a commit that its client retried is not applied again, even if the client has since continued", async () => {
  const cluster = new Cluster();
  cluster.take(writeOf(3));
  cluster.take(laterWrite(4, 4));
  expect(await cluster.applyBranch()).toMatchObject({ applied: 2, alreadyThere: 1, refused: 0 });
  expect(await cluster.applyBranch()).toMatchObject({ applied: 0, alreadyThere: 3, refused: 0 });
  expect(cluster.applied).toEqual([3, 1, 2]);
});

test("applyBranch: writes that their client declared finished are applied once, under a branch id", async () => {
  const cluster = new Cluster();
  cluster.take(laterWrite(4, 4));
  expect(await cluster.applyBranch()).toMatchObject({ applied: 3, refused: 0 });
  expect(await cluster.applyBranch()).toMatchObject({ applied: 0, alreadyThere: 3 });
  expect(cluster.applied).toEqual([1, 2, 3]);
});

test("applyBranch: if the log since the fork is compacted, rejected commands are counted and skipped", async () => {
  const cluster = new Cluster();
  cluster.take(laterWrite(4, 4));
  cluster.firstIndex = createLogIndex(6);
  const total = await cluster.applyBranch();
  expect(total).toMatchObject({ applied: 0, refused: 3, refusal: expect.stringContaining("is compacted") });
});

test("applyBranch: a failed check is counted, and the remaining commands continue", async () => {
  const cluster = new Cluster();
  cluster.failures.push({ kind: "check_failed", failedChecks: [0] });
  expect(await cluster.applyBranch()).toMatchObject({ applied: 2, checkFailed: 1 });
});

test("applyBranch: stops on a transient error, since later commands may depend on earlier ones", async () => {
  const cluster = new Cluster();
  const failed: Outcome = { kind: "failed", code: "no_leader", message: "nobody leads", leader: null };
  cluster.failures.push(failed, failed);
  await expect(cluster.applyBranch()).rejects.toMatchObject({ code: "no_leader" });
  expect(cluster.applied).toEqual([]);
});
