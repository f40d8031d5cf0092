// A forced failover must not take longer with a longer log.
import { mustExist, parseDatacenterId } from "@kvorum/base";
import { expect, test, vi } from "vitest";
import { ReplicaCluster, setOperation } from "../../support/replica-cluster.ts";

test("forced failover: the claimant does not read its log again for every message", async () => {
  const cluster = new ReplicaCluster({ seed: 1 });
  const leader = await cluster.untilLeader();
  const entries = 300;
  for (let i = 0; i < entries; i++) {
    await cluster.outcomeOf(leader, setOperation("key", "value"));
  }
  await cluster.untilCaughtUp();
  cluster.cutOff("us-east4");
  const claimant = parseDatacenterId("europe-west3-a");
  const slice = vi.spyOn(mustExist(cluster.sim.datacenter(claimant).process?.stores.log, "the log"), "slice");
  await cluster.control(claimant, { kind: "begin_epoch", voters: [claimant], isPrimaryDown: true });
  expect(slice.mock.results.flatMap(({ value }) => value).length).toBeLessThan(2 * entries);
});
