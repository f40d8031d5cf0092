// During a planned failover from America to Europe, both regions briefly vote. America is lost at that point: Europe's
// datacenters are voters without a majority, and the only ones that can take over.
import { expect, test } from "vitest";
import { ReplicaCluster, setOperation } from "../../support/replica-cluster.ts";

test("forced failover: the target of a planned failover replaces a region that is lost midway", async () => {
  const cluster = new ReplicaCluster({ seed: 1, topology: "three-continents", settings: { regionLeaseMs: 0 } });
  const [america = [], europe = [], asia = []] = cluster.topology.regions.map(({ datacenters }) => datacenters);
  const leader = await cluster.untilLeader();
  await cluster.outcomeOf(leader, setOperation("key", "value"));
  await cluster.untilCaughtUp();
  // As in a cluster of two regions.
  for (const id of asia) {
    cluster.crash(id);
  }
  await cluster.control(leader, { kind: "change_configuration", voters: [...america, ...europe], learners: asia });
  for (const id of america) {
    cluster.crash(id);
  }
  await cluster.clock.advance(60_000);
  const begin = { kind: "begin_epoch", voters: europe, isPrimaryDown: true } as const;
  await expect(cluster.control("europe-west4-a", begin)).resolves.toMatchObject({ epoch: 2 });
});
