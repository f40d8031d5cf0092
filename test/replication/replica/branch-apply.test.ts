// `branch apply` on the real state machine: which writes of a branch it skips, and what the keys hold afterwards.
import {
  createEpoch,
  createLogIndex,
  createPrng,
  createTerm,
  createWallMs,
  mustExist,
  parseClientId,
  parseDatacenterId,
  parseRegion,
} from "@kvorum/base";
import { readSinceFork } from "@kvorum/cluster";
import { createVersionstamp, decodeKey, encodeKey, singleKeyRange } from "@kvorum/keyspace";
import {
  type AtomicWrite,
  createStateMachine,
  encodeCommand,
  encodePayload,
  type Gateway,
  type Mutation,
  type Operation,
  type Outcome,
  readRanges,
} from "@kvorum/kv";
import { createEntry, type Entry } from "@kvorum/raft";
import { type BranchStore, commitRecordsOf } from "@kvorum/replica";
import { createMemoryDisk, openMemoryStores } from "@kvorum/storage";
import { expect, test } from "vitest";
import { applyBranch } from "../../../packages/node/src/branch-application.ts";
import { BRANCH } from "../../../packages/node/src/testing/branch.ts";

const PLACE = { region: parseRegion("here"), datacenter: parseDatacenterId("dc-a") };

function set(key: string, text: string): Mutation {
  return { kind: "set", key: encodeKey([key]), value: { encoding: "bytes", data: Buffer.from(text) } };
}

function remove(key: string): Mutation {
  return { kind: "delete", key: encodeKey([key]) };
}

function increment(key: string): Mutation {
  return {
    kind: "sum",
    key: encodeKey([key]),
    operand: { encoding: "le64", data: Uint8Array.of(1, 0, 0, 0, 0, 0, 0, 0) },
  };
}

function entryOf(epoch: number, index: number, writes: readonly AtomicWrite[]): Entry {
  return createEntry({
    epoch: createEpoch(epoch),
    term: createTerm(epoch + 1),
    index: createLogIndex(index),
    kind: "commands",
    leaderTimeMs: createWallMs(index),
    payload: encodePayload(writes.map((write) => encodeCommand({ kind: "write", write }))),
  });
}

/** One node whose log has one entry before the fork, and one entry per commit after it. */
class Survivor implements Gateway {
  /** The first entry that the log still has. */
  firstIndex = 1;
  /** The kinds of the submitted operations, in order. */
  readonly submitted: string[] = [];
  /** Runs once, between the next read of a branch's key and its write. */
  beforeCommit: (() => void) | undefined;
  readonly #state = openMemoryStores(createMemoryDisk({ random: createPrng(0) })).state;
  readonly #machine = this.#state.read(createStateMachine);
  readonly #log: Entry[] = [];
  readonly #lost: readonly AtomicWrite[];

  /** @param lost the mutations of each write of the branch */
  constructor(...lost: readonly (readonly Mutation[])[]) {
    const clientId = parseClientId("1".repeat(32));
    this.#lost = lost.map((mutations, i) => ({
      commitId: { clientId, sequence: i + 1, finishedBelow: 1 },
      checks: [],
      mutations,
    }));
    this.write(set("old", "before the fork"), increment("unchanged"));
  }

  write(...mutations: readonly Mutation[]): void {
    this.#commit({ commitId: null, checks: [], mutations });
  }

  get(key: string): string | undefined {
    const range = { ...singleKeyRange(encodeKey([key])), limit: 1, reverse: false };
    const [entry] = this.#state.read((reader) => readRanges(reader, [range], "")).flat();
    return entry && Buffer.from(entry.value.data).toString();
  }

  submit(operation: Operation, _context: unknown, onOutcome: (outcome: Outcome) => void): void {
    this.submitted.push(operation.kind);
    if (operation.kind === "read") {
      const versionstamp = createVersionstamp({
        epoch: createEpoch(1),
        index: createLogIndex(this.#log.length),
        position: 0,
      });
      const ranges = this.#state.read((reader) => readRanges(reader, operation.ranges, ""));
      onOutcome({ kind: "read", ranges, provenance: { ...PLACE, ageMs: 0, strong: true, versionstamp } });
    } else if (operation.kind === "commit") {
      this.beforeCommit?.();
      this.beforeCommit = undefined;
      onOutcome(this.#commit(operation.write));
    }
  }

  async apply(): Promise<object> {
    const [forkIndex, index] = [createLogIndex(1), createLogIndex(2)];
    const branch = { ...BRANCH, forkIndex, firstIndex: index, lastIndex: index };
    const branches: BranchStore = {
      list: () => [branch],
      save: async () => undefined,
      entries: () => [entryOf(0, index, this.#lost)],
    };
    const status = () => ({
      firstIndex: createLogIndex(this.firstIndex),
      appliedIndex: createLogIndex(this.#log.length),
    });
    const log = {
      get status() {
        return status();
      },
      commitRecords: (from: number, to: number) => this.#log.slice(from - 1, to).map(commitRecordsOf),
    };
    const readLog = async (from: number) => ({
      ...status(),
      frames: from < this.firstIndex ? [] : this.#log.slice(from - 1, from).map(({ frame }) => frame),
    });
    const request = { id: branch.id, sinceFork: await readSinceFork(readLog, forkIndex, this.#lost) };
    const progress = await Array.fromAsync(applyBranch({ ...PLACE, branches, gateway: this, log }, request));
    return {
      ...progress.at(-1),
      skippedKeys: progress.flatMap((it) => it.skippedKeys.flatMap(({ key }) => decodeKey(key))),
    };
  }

  #commit(write: AtomicWrite): Outcome {
    const entry = entryOf(this.#log.length === 0 ? 0 : 1, this.#log.length + 1, [write]);
    this.#log.push(entry);
    const staged = this.#state.transact((writer) => this.#machine.stage(writer, [entry]));
    staged.commit();
    const { result } = mustExist(staged.entries[0]?.commands[0], "the applied write");
    if (result.kind !== "committed" && result.kind !== "check_failed") {
      throw new Error(`the write was ${result.kind}`);
    }
    return result.kind === "committed" ? { ...result, datacentersDurable: 1 } : result;
  }
}

test("branch apply: a key that was set or deleted since the fork keeps its state, and is listed", async () => {
  const node = new Survivor([set("order", "paid")], [set("old", "lost")], [remove("cart")], [set("other", "lost")]);
  node.write(set("order", "refunded"), remove("old"), set("cart", "new"));
  expect(await node.apply()).toMatchObject({ applied: 1, skipped: 3, skippedKeys: ["order", "old", "cart"] });
  expect(["order", "old", "cart", "other"].map((key) => node.get(key))).toEqual(["refunded", undefined, "new", "lost"]);
});

test("branch apply: the branch replaces values from before the fork and its own, once", async () => {
  const node = new Survivor([set("old", "first")], [remove("old")], [set("old", "second")], [set("old", "third")]);
  expect(await node.apply()).toMatchObject({ applied: 4, skipped: 0 });
  expect(await node.apply()).toMatchObject({ applied: 0, alreadyThere: 4, skipped: 0 });
  expect(node.get("old")).toBe("third");
});

test("branch apply: an atomic write is skipped whole, and again at the next run", async () => {
  const node = new Survivor([set("from", "0"), set("to", "10")]);
  node.write(set("to", "5"));
  expect(await node.apply()).toMatchObject({ skipped: 1, skippedKeys: ["from", "to"] });
  expect(await node.apply()).toMatchObject({ skipped: 1, alreadyThere: 0 });
  expect(node.get("from")).toBeUndefined();
});

test("branch apply: a sum adds to newer writes, and a later set of the branch does not replace them", async () => {
  const node = new Survivor([set("order", "lost"), increment("orders")], [set("orders", "reset")]);
  node.write(increment("orders"));
  expect(await node.apply()).toMatchObject({ applied: 1, skipped: 1, skippedKeys: ["orders"] });
  expect(await node.apply()).toMatchObject({ alreadyThere: 1, skipped: 1 });
  expect([node.get("order"), node.get("orders")?.charCodeAt(0)]).toEqual(["lost", 2]);
});

test("branch apply: a client's write between the read of a key and its reapplied write wins", async () => {
  const node = new Survivor([set("order", "paid")]);
  node.beforeCommit = () => node.write(set("order", "refunded"));
  expect(await node.apply()).toMatchObject({ applied: 0, checkFailed: 1 });
  expect(node.get("order")).toBe("refunded");
});

test("branch apply: without the log since the fork, an absent key may have been deleted, and stays absent", async () => {
  const node = new Survivor([set("gone", "lost")], [set("old", "lost")]);
  node.write(remove("gone"));
  node.firstIndex = 3;
  expect(await node.apply()).toMatchObject({ applied: 1, refused: 1, refusal: expect.stringContaining("compacted") });
  expect([node.get("gone"), node.get("old")]).toEqual([undefined, "lost"]);
});

test("branch apply: a sum does not change a counter that was corrected or deleted since the fork", async () => {
  const node = new Survivor(
    [increment("balance")],
    [increment("closed")],
    [increment("visits")],
    [increment("visits")],
  );
  const correction = { encoding: "le64", data: Uint8Array.of(7, 0, 0, 0, 0, 0, 0, 0) } as const;
  node.write({ kind: "set", key: encodeKey(["balance"]), value: correction }, remove("closed"));
  node.write(increment("balance"), increment("visits"));
  expect(await node.apply()).toMatchObject({ applied: 2, skipped: 2, skippedKeys: ["balance", "closed"] });
  expect(["balance", "closed", "visits"].map((key) => node.get(key)?.charCodeAt(0))).toEqual([8, undefined, 3]);
});

test("branch apply: a sum follows the branch's own delete, also one of an interrupted run", async () => {
  const node = new Survivor([remove("old")], [increment("old")]);
  node.beforeCommit = () => {
    queueMicrotask(() => {
      node.beforeCommit = () => {
        node.beforeCommit = undefined;
        throw new Error("interrupted");
      };
    });
  };
  await expect(node.apply()).rejects.toThrow("interrupted");
  expect(await node.apply()).toMatchObject({ alreadyThere: 1, applied: 1, skipped: 0 });
  expect(node.get("old")?.charCodeAt(0)).toBe(1);
});

test("branch apply: without the log since the fork, sums apply only to a counter that nothing else has written", async () => {
  const node = new Survivor([increment("changed")], [increment("unchanged")], [increment("unchanged")]);
  node.write(increment("changed"));
  node.firstIndex = 3;
  expect(await node.apply()).toMatchObject({ applied: 2, refused: 1, refusal: expect.stringContaining("compacted") });
  expect(["changed", "unchanged"].map((key) => node.get(key)?.charCodeAt(0))).toEqual([1, 3]);
});

test("branch apply: sums on one counter share their round trips", async () => {
  const node = new Survivor([increment("visits")], [increment("visits")], [increment("visits")]);
  expect(await node.apply()).toMatchObject({ applied: 3 });
  expect(node.submitted.slice(node.submitted.indexOf("commit"))).toEqual(["commit", "commit", "commit"]);
});
