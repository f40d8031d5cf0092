// An operator asks for an invalid configuration. Raft asserts validity, so the request must not reach it.
import type { DatacenterId } from "@kvorum/base";
import type { Membership } from "@kvorum/raft";
import { datacentersOf } from "@kvorum/wan";
import { expect, test } from "vitest";
import { ReplicaCluster } from "../../support/replica-cluster.ts";

test.each<[string, (members: readonly DatacenterId[]) => Membership]>([
  ["at most 9 voters", (members) => ({ voters: [...members, ...members].slice(0, 10), learners: [] })],
  ["needs a voter", () => ({ voters: [], learners: [] })],
  ["distinct datacenters", (members) => ({ voters: [...members.slice(0, 2), ...members.slice(0, 1)], learners: [] })],
  ["no voter that is a learner", (members) => ({ voters: members.slice(0, 3), learners: members })],
])("configuration change: the leader rejects it and keeps running: %s", async (problem, membership) => {
  const cluster = new ReplicaCluster({ seed: 1 });
  const leader = await cluster.untilLeader();
  const request = { kind: "change_configuration", ...membership(datacentersOf(cluster.topology)) } as const;
  await expect(cluster.control(leader, request)).rejects.toMatchObject({
    code: "invalid_argument",
    message: expect.stringContaining(problem),
  });
  expect([cluster.leader, cluster.fatal]).toEqual([leader, []]);
});
