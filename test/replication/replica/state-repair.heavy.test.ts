// A replica whose state and checkpoint are both corrupt, on virtual time.

import { addMs, mustExist } from "@kvorum/base";
import { outOfSpace } from "@kvorum/replica";
import { createSimCluster, createSimFileDisk } from "@kvorum/sim-cluster";
import { createTopology, datacentersOf } from "@kvorum/wan";
import { expect, test, vi } from "vitest";
import { getOperation, ReplicaCluster, setOperation, textOf } from "../../support/replica-cluster.ts";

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

test("state repair: if a peer's state does not fit, the replica exits with disk_full", async () => {
  const { cluster, leader } = await startCompacted();
  const datacenter = cluster.sim.datacenter(leader);
  const put = (): never => {
    throw outOfSpace("no space");
  };
  // The repair opens a new store. Its install ends after the time for retries.
  const abort = () => new Promise<void>((resolve) => cluster.clock.callAt(addMs(cluster.clock.now(), 60_000), resolve));
  const store = mustExist(datacenter.process?.stores.state, "the state");
  vi.spyOn(Object.getPrototypeOf(store), "beginInstall").mockResolvedValue({ put, abort });
  datacenter.rotState();
  await cluster.clock.advance(125_000);
  expect(cluster.fatal).toMatchObject([{ code: "disk_full", message: expect.stringContaining("does not fit") }]);
});

test("log repair: a sole voter with a corrupt old entry sends a snapshot instead, and keeps serving", async () => {
  const regions = [
    { region: "us-east4", datacenters: ["voter"] },
    { region: "europe-west3", datacenters: ["learner"] },
  ];
  const topology = createTopology({ name: "pair", primaryRegion: "us-east4", regions }, { source: "test" });
  await using cluster = await createSimCluster({
    topology,
    seed: 1,
    createDisk: (disk) => createSimFileDisk({ ...disk, fileBytes: () => 2 ** 20 }),
  });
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
