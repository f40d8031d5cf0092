// One region is dead, and another has promised a new epoch to a claimant, so neither grants the region lease. The
// primary is healthy but can never serve again, so it must let the claim succeed.
import { expect, test } from "vitest";
import { getOperation, ReplicaCluster, setOperation, textOf } from "../../support/replica-cluster.ts";

test("forced failover: a leader whose region has lost its lease yields to a claim", async () => {
  const cluster = new ReplicaCluster({ seed: 1, topology: "three-continents" });
  const [, europe = [], asia = []] = cluster.topology.regions.map(({ datacenters }) => datacenters);
  const leader = await cluster.untilLeader();
  expect(await cluster.outcomeOf(leader, setOperation("before", "it"))).toMatchObject({ kind: "committed" });
  await cluster.untilCaughtUp();
  for (const id of asia) {
    cluster.crash(id);
  }
  const [claimant = ""] = europe;
  const begin = { kind: "begin_epoch", voters: europe, isPrimaryDown: false } as const;
  await expect(cluster.control(claimant, begin)).resolves.toMatchObject({ epoch: 2 });
  expect(await cluster.outcomeOf(claimant, setOperation("after", "it"))).toMatchObject({ kind: "committed" });
  expect(textOf(await cluster.outcomeOf(leader, getOperation("before", "strong")))).toBe("it");
});

test("forced failover: after an interrupted claim has fenced the primary, its leader can begin the next epoch", async () => {
  const cluster = new ReplicaCluster({ seed: 1, topology: "three-continents" });
  const [primary = [], europe = [], asia = []] = cluster.topology.regions.map(({ datacenters }) => datacenters);
  const leader = await cluster.untilLeader();
  await cluster.untilCaughtUp();
  for (const id of asia) {
    cluster.crash(id);
  }
  const [claimant = ""] = europe;
  const claim = { kind: "begin_epoch", voters: europe, isPrimaryDown: false } as const;
  await expect(cluster.control(claimant, claim, 3_000)).rejects.toThrow();
  cluster.crash(claimant);
  cluster.start(claimant);
  await cluster.clock.advance(20_000);
  expect(await cluster.outcomeOf(leader, setOperation("key", "fenced"))).toMatchObject({ code: "region_fenced" });

  const begin = { ...claim, voters: primary };
  const follower = primary.find((id) => id !== leader) ?? "";
  await expect(cluster.control(follower, begin)).rejects.toMatchObject({ code: "invalid_argument" });
  await expect(cluster.control(leader, begin)).resolves.toMatchObject({ epoch: 3 });
  expect(await cluster.outcomeOf(leader, setOperation("key", "served"))).toMatchObject({ kind: "committed" });
});
