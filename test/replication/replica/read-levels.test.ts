// The four read levels on a cluster in virtual time: which replica serves, the guarantees, and partitioned regions.
import { createEpoch, createLogIndex, mustExist } from "@kvorum/base";
import { partsOfVersionstamp } from "@kvorum/keyspace";
import type { Bookmark, Consistency, Operation, Outcome } from "@kvorum/kv";
import { findPreset, withReplicationDelays } from "@kvorum/wan";
import { expect, test } from "vitest";
import { getOperation, ReplicaCluster, setOperation, textOf } from "../../support/replica-cluster.ts";

const ASIA = "asia-southeast1-a";

function readAt(key: string, consistency: Consistency, timeoutMs = 5000): Operation {
  const operation = getOperation(key, "eventual", timeoutMs);
  return operation.kind === "read" ? { ...operation, consistency } : operation;
}

function bookmarkOf(outcome: Outcome): Bookmark {
  const versionstamp = outcome.kind === "committed" ? outcome.versionstamp : undefined;
  const { epoch, index } = partsOfVersionstamp(mustExist(versionstamp, "a commit"));
  return { epoch, index };
}

async function openCluster(seed: number): Promise<ReplicaCluster> {
  const cluster = new ReplicaCluster({ seed });
  await cluster.untilLeader();
  await cluster.clock.advance(2000); // the region lease is held, and every learner has found its source
  expect(await cluster.outcomeOf(ASIA, setOperation("a", "old"))).toMatchObject({ kind: "committed" });
  await cluster.untilCaughtUp();
  return cluster;
}

test("session: a region reads its own write locally as soon as its replica has it", async () => {
  const cluster = await openCluster(21);
  const bookmark = bookmarkOf(await cluster.outcomeOf(ASIA, setOperation("a", "new")));
  const read = await cluster.outcomeOf(ASIA, readAt("a", { level: "session", bookmark }));
  expect(textOf(read)).toBe("new");
  expect(read).toMatchObject({ provenance: { datacenter: ASIA, strong: false } });
  expect(cluster.fatal).toEqual([]);
});

test("session: a partitioned replica behind the session serves nothing older, and fails by the deadline", async () => {
  const cluster = await openCluster(22);
  cluster.cutOff("asia-southeast1");
  const bookmark = bookmarkOf(await cluster.outcomeOf("us-east4-a", setOperation("a", "new")));
  const behind = await cluster.outcomeOf(ASIA, readAt("a", { level: "session", bookmark }, 2000));
  expect(behind).toMatchObject({ kind: "failed", code: expect.stringMatching(/no_leader|deadline_exceeded/) });
  const early = { epoch: createEpoch(0), index: createLogIndex(1) };
  const before = await cluster.outcomeOf(ASIA, readAt("a", { level: "session", bookmark: early }));
  expect(textOf(before)).toBe("old");
});

test("bounded: a remote replica serves what it can prove, and the leader the rest", async () => {
  const cluster = await openCluster(23);
  const loose = await cluster.outcomeOf(ASIA, readAt("a", { level: "bounded", maxStalenessMs: 1000 }));
  expect(loose).toMatchObject({ provenance: { datacenter: ASIA, strong: false } });
  const tight = await cluster.outcomeOf(ASIA, readAt("a", { level: "bounded", maxStalenessMs: 1 }));
  expect(tight).toMatchObject({ provenance: { region: "us-east4" } });
});

test("bounded: a partitioned region serves until its proof is too old, and then fails the read", async () => {
  const cluster = await openCluster(24);
  cluster.cutOff("asia-southeast1");
  const within = await cluster.outcomeOf(ASIA, readAt("a", { level: "bounded", maxStalenessMs: 2000 }));
  expect(textOf(within)).toBe("old");
  await cluster.clock.advance(3000);
  const late = await cluster.outcomeOf(ASIA, readAt("a", { level: "bounded", maxStalenessMs: 2000 }, 1000));
  expect(late.kind).toBe("failed");
  expect(textOf(await cluster.outcomeOf(ASIA, getOperation("a", "eventual")))).toBe("old");
});

test("bounded: entries that a delayed region has received but not applied prove nothing", async () => {
  const topology = withReplicationDelays(mustExist(findPreset("deploy"), "deploy"), () => 2000);
  const cluster = new ReplicaCluster({ seed: 25, topology });
  await cluster.untilLeader();
  await cluster.outcomeOf(ASIA, setOperation("a", "old"));
  await cluster.clock.advance(5000);
  await cluster.outcomeOf("us-east4-a", setOperation("a", "new"));
  await cluster.clock.advance(1000);
  const tight = await cluster.outcomeOf(ASIA, readAt("a", { level: "bounded", maxStalenessMs: 500 }));
  expect(tight).toMatchObject({ provenance: { region: "us-east4" } });
  expect(textOf(tight)).toBe("new");
  const loose = await cluster.outcomeOf(ASIA, readAt("a", { level: "bounded", maxStalenessMs: 3000 }));
  expect(loose).toMatchObject({ provenance: { datacenter: ASIA } });
  expect(textOf(loose)).toBe("old");
});
