// Replicas with stale membership, because they were offline or lost their disks.
import { expect, test } from "vitest";
import { getOperation, ReplicaCluster, setOperation, textOf } from "../../support/replica-cluster.ts";

test("membership: a wiped learner serves no eventual read from its empty state", async () => {
  const { cluster, remote } = await startCluster();
  cluster.wipe(remote);
  cluster.cutOff(remote);
  cluster.start(remote);
  await cluster.clock.advance(100);
  expect(cluster.isUp(remote)).toBe(true);
  expect(await cluster.outcomeOf(remote, getOperation("key", "eventual", 500))).toMatchObject({ kind: "failed" });
});

test("membership: a former primary region that is wiped does not start a new cluster", async () => {
  const { cluster, leader, america, europe, asia } = await startCluster();
  await cluster.control(leader, { kind: "change_configuration", voters: europe, learners: [...america, ...asia] });
  await cluster.clock.advance(5_000);
  for (const id of america) {
    cluster.wipe(id);
    cluster.start(id);
  }
  // The partition keeps them from learning the configuration, which would also stop them.
  const hasFoundCluster = (id: string) => cluster.eventsOf(id).includes('blank_start {"cluster":"existing"}');
  await cluster.clock.runUntil(() => america.every(hasFoundCluster), {
    withinMs: 10_000,
    what: "they found the cluster",
  });
  cluster.cutOff(cluster.topology.primaryRegion);
  await cluster.clock.advance(10_000);
  expect(america.map((id) => cluster.statusOf(id).role)).toEqual(["learner", "learner", "learner"]);
  cluster.heal();
  await expectConverged(cluster, america);
});

test("membership: a voter that missed its removal learns of it, though the entry was compacted", async () => {
  const { cluster, leader, america, europe, asia } = await startCluster();
  const removed = america.filter((id) => id !== leader);
  const [away = ""] = removed;
  cluster.crash(away);
  const learners = [...removed, ...europe, ...asia];
  const { index } = await cluster.control(leader, { kind: "change_configuration", voters: [leader], learners });
  await forceCompaction(cluster, leader);
  const peers = [leader, ...learners].filter((id) => id !== away);
  expect(peers.filter((id) => cluster.statusOf(id).firstIndex <= index)).toEqual([]);
  cluster.start(away);
  await expectConverged(cluster, removed);
});

test("failover: an old primary region rejoins, though its log was compacted past the fork", async () => {
  const { cluster, leader, remote, america, europe } = await startCluster();
  cluster.cutOff(cluster.topology.primaryRegion);
  await forceCompaction(cluster, leader);
  const { index } = await cluster.control(remote, { kind: "begin_epoch", voters: europe, isPrimaryDown: false });
  cluster.heal();
  await expectConverged(cluster, america);
  expect(cluster.branchesOf(leader)[0]?.firstIndex).toBeGreaterThan(index + 1);
});

test("failover: a second claim at one replica is refused while the first is in flight", async () => {
  const { cluster, remote, europe } = await startCluster();
  cluster.cutOff(cluster.topology.primaryRegion);
  const begin = { kind: "begin_epoch", voters: europe, isPrimaryDown: false } as const;
  await expect(cluster.control(remote, begin, 100)).rejects.toThrow("begin_epoch");
  await expect(cluster.control(remote, begin)).rejects.toMatchObject({ code: "change_in_flight" });
});

async function startCluster() {
  const settings = { logKeptBytesMax: 2048, checkpointIntervalMsMin: 100 };
  const cluster = new ReplicaCluster({ seed: 1, topology: "three-continents", settings });
  const [america = [], europe = [], asia = []] = cluster.topology.regions.map(({ datacenters }) => datacenters);
  const leader = await cluster.untilLeader();
  await cluster.outcomeOf(leader, setOperation("key", "value"));
  await cluster.untilCaughtUp();
  return { cluster, leader, remote: europe[0] ?? "", america, europe, asia };
}

async function forceCompaction(cluster: ReplicaCluster, leader: string): Promise<void> {
  for (let i = 0; i < 90; i++) {
    await cluster.outcomeOf(leader, setOperation("filler", "x".repeat(200)));
    await cluster.clock.advance(100);
  }
}

async function expectConverged(cluster: ReplicaCluster, learners: readonly string[]): Promise<void> {
  await cluster.clock.advance(15_000);
  expect(cluster.fatal).toEqual([]);
  expect(cluster.digests).toHaveLength(1);
  for (const id of learners) {
    expect(cluster.statusOf(id).role).toBe("learner");
    expect(textOf(await cluster.outcomeOf(id, getOperation("key", "eventual")))).toBe("value");
  }
}
