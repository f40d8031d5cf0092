// One region is dead, and another has promised a new epoch to a claimant, so neither grants the region lease. The
// primary is healthy but can never serve again, so it must let the claim succeed.
import { expect, test } from "vitest";
import { getOperation, ReplicaCluster, setOperation, textOf } from "../support/replica-cluster.ts";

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
  await expect(cluster.control(claimant, begin)).resolves.toMatchObject({ epoch: 1 });
  expect(await cluster.outcomeOf(claimant, setOperation("after", "it"))).toMatchObject({ kind: "committed" });
  expect(textOf(await cluster.outcomeOf(leader, getOperation("before", "strong")))).toBe("it");
});
