// A replica whose state and checkpoint are both corrupt, on virtual time.

import { createSimCluster } from "@kvorum/cluster/simulated";
import { createTopology, datacentersOf } from "@kvorum/wan";
import { expect, test } from "vitest";
import { getOperation, ReplicaCluster, setOperation, textOf } from "../support/replica-cluster.ts";

async function startCompacted() {
  const settings = { logKeptBytesMax: 2_000, checkpointIntervalMsMin: 0 };
  const cluster = new ReplicaCluster({ seed: 2, topology: "local", settings });
  const leader = await cluster.untilLeader();
  for (let i = 0; i < 60; i++) {
    await cluster.outcomeOf(leader, setOperation(`key-${i}`, "kept"));
  }
  await cluster.clock.advance(500);
  expect(cluster.statusOf(leader).firstIndex).toBeGreaterThan(1);
  return { cluster, leader };
}

test("state repair: a voter takes a peer's state, and keeps its log and its vote", async () => {
  const { cluster, leader } = await startCompacted();
  const { firstIndex } = cluster.statusOf(leader);
  const datacenter = cluster.sim.datacenter(leader);
  datacenter.rotState();
  await cluster.clock.runUntil(() => datacenter.replica !== null, { withinMs: 2_000, what: "the repair" });
  expect(cluster.statusOf(leader)).toMatchObject({ firstIndex, isRecovering: false });
  expect(textOf(await cluster.outcomeOf(leader, getOperation("key-0", "eventual")))).toBe("kept");
  await cluster.untilCaughtUp();
  expect([cluster.digests.length, cluster.fatal]).toEqual([1, []]);
});

test("state repair: without a peer that has a state, the replica exits with data_corrupt", async () => {
  const { cluster, leader } = await startCompacted();
  for (const other of datacentersOf(cluster.topology).filter((id) => id !== leader)) {
    cluster.crash(other);
  }
  cluster.sim.datacenter(leader).rotState();
  await cluster.clock.advance(62_000);
  expect(cluster.fatal).toMatchObject([{ code: "data_corrupt", message: expect.stringContaining("no peer") }]);
});

test("log repair: a sole voter with a corrupt old entry sends a snapshot instead, and keeps serving", async () => {
  const regions = [
    { region: "us-east4", datacenters: ["voter"] },
    { region: "europe-west3", datacenters: ["learner"] },
  ];
  const topology = createTopology({ name: "pair", primaryRegion: "us-east4", regions }, { source: "test" });
  await using cluster = await createSimCluster({ topology, seed: 1 });
  const [voter, learner] = [cluster.datacenter("voter"), cluster.datacenter("learner")];
  // More than the entries that a voter keeps in memory.
  for (let i = 0; i < 300; i++) {
    await voter.submit(setOperation(`key-${i % 3}`, "x".repeat(60_000)));
  }
  voter.rotLog(0.1);
  await learner.wipe();
  await learner.start();
  await cluster.until(() => cluster.isCaughtUp);
  expect([voter.failure, voter.status?.firstIndex]).toEqual([null, 302]);
});
