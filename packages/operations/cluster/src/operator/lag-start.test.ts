import { parseDatacenterId } from "@kvorum/base";
import { expect, test } from "vitest";
import { nodeStatus } from "../testing/node-status.ts";
import { planLagStart } from "./lag-start.ts";

const [A, B, C] = [parseDatacenterId("a"), parseDatacenterId("b"), parseDatacenterId("c")];
const configuration = { voters: [A], outgoing: [], learners: [B, C] };
const leader = nodeStatus({ datacenter: A, role: "leader", commitIndex: 42, configuration, injectedLagMs: null });
const learner = nodeStatus({ datacenter: B, role: "learner", configuration, injectedLagMs: null });

test.for([
  ["without a delay waits for the leader's commits", {}, 42],
  ["with a delay does not", { replicationDelayMs: 2_000 }, 0],
  ["in a pause does not", { injectedLagMs: Infinity }, 0],
] as const)("planLagStart: a replica %s", ([, given, index]) => {
  const { committedIndex, awaited } = planLagStart([leader, { ...learner, ...given }], [B, C]);
  expect([committedIndex, [...awaited]]).toEqual([42, [[B, index]]]);
});

test("planLagStart: refuses a cluster with a node of an earlier release, also outside the region", () => {
  const old = nodeStatus({ datacenter: C, role: "learner", configuration });
  expect(() => planLagStart([leader, learner, old], [B])).toThrow("an earlier release runs at c");
});

test("planLagStart: refuses voters, unless a learner is among them", () => {
  expect(() => planLagStart([leader, learner], [A])).toThrow("primary region");
  expect([...planLagStart([leader, learner], [A, B]).awaited.keys()]).toEqual([B]);
});
