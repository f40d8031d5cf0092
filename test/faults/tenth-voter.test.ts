// An operator asks for more voters than a configuration may have. Raft asserts that limit, so the request must not reach it.
import { datacentersOf } from "@kvorum/wan";
import { expect, test } from "vitest";
import { ReplicaCluster } from "../support/replica-cluster.ts";

test("configuration change: a tenth voter is rejected, and the leader keeps running", async () => {
  const cluster = new ReplicaCluster({ seed: 1 });
  const leader = await cluster.untilLeader();
  const members = datacentersOf(cluster.topology);
  const voters = [...members, ...members].slice(0, 10);
  await expect(cluster.control(leader, { kind: "change_configuration", voters, learners: [] })).rejects.toMatchObject({
    code: "invalid_argument",
    message: expect.stringContaining("at most 9 voters"),
  });
  expect([cluster.leader, cluster.fatal]).toEqual([leader, []]);
});
