// A region begins an epoch, and cannot elect a leader. It has the longest log, so the next claimant must fetch from it, although that
// log has no entry of its epoch.
import { parseDatacenterId, parseRegion } from "@kvorum/base";
import { createTopology } from "@kvorum/wan";
import { expect, test } from "vitest";
import { getOperation, ReplicaCluster, textOf } from "../../support/replica-cluster.ts";

test("forced failover: a claimant fetches the log of a replica whose own epoch ended before its first commit", async () => {
  const asia = parseRegion("asia-southeast1");
  const regions = [
    { region: "us-east4", datacenters: ["us-a"] },
    { region: "europe-west3", datacenters: ["eu-a", "eu-b", "eu-c"] },
    { region: asia, datacenters: ["asia-a"] },
  ];
  const topology = createTopology({ name: "three", primaryRegion: "us-east4", regions }, { source: "a test" });
  const cluster = new ReplicaCluster({ seed: 1, topology });
  const claimOf = (...voters: string[]) =>
    ({ kind: "begin_epoch", voters: voters.map(parseDatacenterId), isPrimaryDown: true }) as const;
  await cluster.untilLeader();
  await cluster.untilCaughtUp();
  cluster.sim.network.pauseShipping(asia);
  await cluster.mustWrite("us-a", "key");
  await cluster.clock.advance(1_000);
  cluster.crash("us-a");

  // One of its two voters crashes before the election, so this request never succeeds.
  void Promise.allSettled([cluster.sim.datacenter("eu-a").control(claimOf("eu-a", "eu-b"))]);
  await cluster.clock.runUntil(() => cluster.statusOf("eu-a").epoch === 1, { withinMs: 30_000, what: "epoch 1" });
  cluster.crash("eu-b");
  cluster.sim.network.resumeShipping(asia);
  await cluster.clock.advance(5_000);
  expect(cluster.statusOf("eu-a").lineage.map(({ epoch }) => epoch)).toEqual([0]);
  expect(cluster.statusOf("asia-a").lastIndex).toBeLessThan(cluster.statusOf("eu-a").lastIndex);

  await expect(cluster.control("asia-a", claimOf("asia-a"))).resolves.toMatchObject({ epoch: 2 });
  expect(textOf(await cluster.outcomeOf("asia-a", getOperation("key", "strong")))).toBe("key");
});
