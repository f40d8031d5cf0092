// A replica joins an epoch whose only voter is lost before it has shipped an entry. That replica has the longest log, so the next
// claimant must fetch from it, although that log has no entry of its epoch.
import { parseDatacenterId, parseRegion } from "@kvorum/base";
import { createTopology } from "@kvorum/wan";
import { expect, test } from "vitest";
import { getOperation, ReplicaCluster, textOf } from "../../support/replica-cluster.ts";

test("forced failover: a claimant fetches the log of a replica whose own epoch ended before its first commit", async () => {
  const [america, asia] = [parseRegion("us-east4"), parseRegion("asia-southeast1")];
  const regions = [
    { region: america, datacenters: ["us-a"] },
    { region: "europe-west3", datacenters: ["eu-a"] },
    { region: asia, datacenters: ["asia-a"] },
  ];
  const topology = createTopology({ name: "three", primaryRegion: america, regions }, { source: "a test" });
  const cluster = new ReplicaCluster({ seed: 1, topology });
  const claimAt = (id: string) =>
    cluster.control(id, { kind: "begin_epoch", voters: [parseDatacenterId(id)], isPrimaryDown: true });
  await cluster.untilLeader();
  await cluster.untilCaughtUp();
  cluster.sim.network.pauseShipping(asia);
  await cluster.mustWrite("us-a", "key");
  // The second entry makes the commit index of the first durable.
  await cluster.mustWrite("us-a", "other");
  await cluster.clock.advance(1_000);

  cluster.sim.network.pauseShipping(america);
  cluster.crash("us-a");
  await claimAt("eu-a");
  cluster.start("us-a");
  await cluster.clock.advance(10_000);
  cluster.crash("eu-a");
  await cluster.clock.advance(1_000);
  cluster.sim.network.resumeShipping(america);
  cluster.sim.network.resumeShipping(asia);
  expect(cluster.statusOf("us-a")).toMatchObject({ epoch: 1, lineage: [{ epoch: 0 }] });
  expect(cluster.statusOf("asia-a").lastIndex).toBeLessThan(cluster.statusOf("us-a").lastIndex);

  const { lastIndex } = cluster.statusOf("us-a");
  await expect(claimAt("asia-a")).resolves.toMatchObject({ index: lastIndex });
  expect(textOf(await cluster.outcomeOf("asia-a", getOperation("key", "strong")))).toBe("key");
});
