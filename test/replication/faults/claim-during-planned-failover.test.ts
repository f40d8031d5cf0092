// A planned failover has stopped half-way, so two of three regions vote. The third claims an epoch and is frozen by its own
// promise. Only a new epoch unfreezes it, so the claim must be able to succeed although the voters have a leader.
import { expect, test } from "vitest";
import { getOperation, ReplicaCluster, setOperation, textOf } from "../../support/replica-cluster.ts";

test("forced failover: voters outside the leader's region promise, so the claimant is not frozen forever", async () => {
  const cluster = new ReplicaCluster({ seed: 1, topology: "three-continents" });
  const [america = [], europe = [], asia = []] = cluster.topology.regions.map(({ datacenters }) => datacenters);
  const leader = await cluster.untilLeader();
  await cluster.outcomeOf(leader, setOperation("key", "before"));
  await cluster.control(leader, { kind: "change_configuration", voters: [...america, ...europe], learners: asia });
  await cluster.untilCaughtUp();

  const [claimant = ""] = asia;
  const begin = { kind: "begin_epoch", voters: asia, isPrimaryDown: false } as const;
  await expect(cluster.control(claimant, begin)).resolves.toMatchObject({ epoch: 1 });
  await cluster.clock.advance(5_000);
  await cluster.untilCaughtUp();
  expect(cluster.digests).toHaveLength(1);
  expect(textOf(await cluster.outcomeOf(leader, getOperation("key", "strong")))).toBe("before");
});
