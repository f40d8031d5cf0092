// The primary region dies after Asia has received the digest of an index that it has not reached. Europe takes over and
// reuses those indexes. Digests of the old epoch must not mark Asia as diverged in the new one.
import type { DatacenterId } from "@kvorum/base";
import { expect, test } from "vitest";
import { ReplicaCluster } from "../../support/replica-cluster.ts";

test("divergence: digests from before a forced failover are ignored", async () => {
  const cluster = new ReplicaCluster({ seed: 1, topology: "three-continents" });
  const regions = cluster.topology.regions.map(({ datacenters }) => datacenters);
  const [america, europe, asia] = regions as [Region, Region, Region];
  const leader = await cluster.untilLeader();
  await cluster.mustWrite(leader, "before");
  await cluster.untilCaughtUp();

  // Learners with a full disk take no entries, but still receive the voters' digests.
  const learners = [...europe, ...asia];
  const setFreeBytes = (bytes: number | null): void => {
    for (const id of learners) {
      cluster.sim.datacenter(id).setFreeBytes(bytes);
    }
  };
  setFreeBytes(0);
  await cluster.clock.advance(2_000);
  for (let i = 0; i < 5; i++) {
    await cluster.mustWrite(leader, "lost");
  }
  await cluster.clock.advance(3_000);
  const { appliedIndex } = cluster.statusOf(leader);
  for (const id of america) {
    cluster.crash(id);
  }
  await cluster.clock.advance(1_000);
  setFreeBytes(null);
  const fork = await cluster.control(europe[0], { kind: "begin_epoch", voters: europe, isPrimaryDown: false });
  expect(fork.index).toBeLessThan(appliedIndex);
  for (let i = 0; i <= appliedIndex; i++) {
    await cluster.mustWrite(europe[0], "after");
  }
  for (const id of america) {
    cluster.start(id);
  }
  await cluster.clock.advance(10_000);
  await cluster.untilCaughtUp();
  expect(cluster.digests).toHaveLength(1);

  // America votes again, and no new digest of it reaches Asia.
  const [from, to] = [cluster.statusOf(america[0]).region, cluster.statusOf(asia[0]).region];
  cluster.sim.network.change({ changes: [{ from, to, bothWays: true, partitioned: true }] });
  await cluster.control(europe[0], { kind: "change_configuration", voters: america, learners });
  await cluster.clock.advance(5_000);
  expect(regions.flat().filter((id) => cluster.statusOf(id).diverged !== null)).toEqual([]);
});

type Region = readonly [DatacenterId, ...DatacenterId[]];
