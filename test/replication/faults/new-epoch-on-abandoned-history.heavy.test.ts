// A datacenter never serves writes that a forced failover discarded, nor misses later ones. In the first case B has
// more of the old log than its relay A, and follows A while A joins the new epoch. In the second, B has joined the new
// epoch before A, and needs a snapshot.
import { addMs } from "@kvorum/base";
import { expect, test } from "vitest";
import { getOperation, ReplicaCluster, textOf } from "../../support/replica-cluster.ts";

const [A, B] = ["asia-southeast1-a", "asia-southeast1-b"];
const OLD_REGION = ["us-east4-a", "us-east4-b", "us-east4-c"];
const soon = { withinMs: 20_000, what: "the next step of the test" };

test("forced failover: a datacenter that was ahead of its relay ends with the history of the new epoch", async () => {
  const cluster = new ReplicaCluster({ seed: 1 });
  const leader = await cluster.untilLeader();
  await cluster.mustWrite(leader, "before");
  await cluster.untilCaughtUp();

  // The old region's last writes reach only B: Europe is partitioned, and A is down. Then the region dies, and B
  // restarts.
  cut(cluster, "us-east4", "europe-west3");
  cut(cluster, B, "europe-west3");
  cluster.crash(A);
  for (const key of ["lost-1", "lost-2", "lost-3"]) {
    await cluster.mustWrite(leader, key);
  }
  await cluster.clock.runUntil(() => cluster.statusOf(B).appliedIndex === cluster.statusOf(leader).appliedIndex, soon);
  for (const id of [...OLD_REGION, B]) {
    cluster.crash(id);
  }
  cluster.start(A);
  await cluster.clock.advance(1000);

  // B comes back, and attaches itself to A, while Europe is taking over.
  cluster.clock.callAt(addMs(cluster.clock.now(), 1000), () => cluster.start(B));
  await failOver(cluster);
  for (const key of ["new-1", "new-2", "new-3", "new-4"]) {
    await cluster.mustWrite("europe-west3-a", key);
  }
  cluster.heal();
  await cluster.clock.advance(60_000);
  expect([await read(cluster, "lost-1"), await read(cluster, "new-1"), await read(cluster, "new-4")]).toEqual([
    null,
    "new-1",
    "new-4",
  ]);
});

test("forced failover: a datacenter in the new epoch accepts no snapshot of the abandoned history", async () => {
  const settings = { logKeptBytesMax: 2000, checkpointIntervalMsMin: 100, regionLeaseMs: 0 };
  const cluster = new ReplicaCluster({ seed: 1, settings });
  const leader = await cluster.untilLeader();
  for (let i = 0; i < 40; i++) {
    await cluster.mustWrite(leader, `before-${i}`);
  }
  await cluster.untilCaughtUp();

  // Asia is one write ahead of Europe, which takes over without receiving Asia's responses. A misses the announcement.
  cut(cluster, "us-east4", "europe-west3");
  cut(cluster, "asia-southeast1", "europe-west3", { bothWays: false });
  await cluster.mustWrite(leader, "lost");
  const { appliedIndex } = cluster.statusOf(leader);
  await cluster.clock.runUntil(() => [A, B].every((id) => cluster.statusOf(id).appliedIndex === appliedIndex), soon);
  for (const id of OLD_REGION) {
    cluster.crash(id);
  }
  const begun = failOver(cluster);
  await cluster.clock.runUntil(() => cluster.eventsOf(A).some((event) => event.startsWith("epoch_promised")), soon);
  cut(cluster, "europe-west3", A, { bothWays: false });
  await begun;
  await cluster.clock.runUntil(() => cluster.branchesOf(B).length > 0, soon);
  const quarantined = cluster.branchesOf(B);
  const lostState = cluster.statusOf(A).stateDigest;
  await cluster.clock.advance(5000);
  expect(cluster.statusOf(B).epoch).toBe(2);
  expect.soft(cluster.statusOf(B).stateDigest).not.toBe(lostState);

  // All nodes are back. B detects the fork and quarantines again; an empty branch could replace the lost write.
  cluster.heal();
  for (const id of OLD_REGION) {
    cluster.start(id);
  }
  await cluster.clock.advance(30_000);
  expect(cluster.branchesOf(B)).toEqual(quarantined);
});

function cut(cluster: ReplicaCluster, from: string, to: string, { bothWays } = { bothWays: true }): void {
  cluster.sim.network.change({ changes: [{ from, to, bothWays, partitioned: true }] });
}

async function failOver(cluster: ReplicaCluster): Promise<void> {
  const voters = cluster.topology.regions[1]?.datacenters ?? [];
  await cluster.control("europe-west3-a", { kind: "begin_epoch", voters, isPrimaryDown: true });
}

async function read(cluster: ReplicaCluster, key: string): Promise<string | null> {
  return textOf(await cluster.outcomeOf(B, getOperation(key, "eventual")));
}
