import { parseDatacenterId } from "@kvorum/base";
import { expect, test } from "vitest";
import { LAG_START_MS_MAX } from "../limits.ts";
import { nodeStatus } from "../testing/node-status.ts";
import { createSteppingClock } from "../testing/stepping-clock.ts";
import { awaitLagStart, planLagStart } from "./lag-start.ts";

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
  expect(() => planLagStart([leader, learner], [A])).toThrow(
    expect.objectContaining({
      code: "invalid_argument",
      message: expect.stringContaining("primary region"),
      remedy: expect.stringContaining("adversary"),
    }),
  );
  expect([...planLagStart([leader, learner], [A, B]).awaited.keys()]).toEqual([B]);
});

test("planLagStart: a refusal names the targets, and every node of an earlier release", () => {
  const old = [B, C].map((datacenter) => nodeStatus({ datacenter, role: "learner", configuration }));
  expect(() => planLagStart([leader, ...old], [A, B])).toThrow(
    expect.objectContaining({
      code: "invalid_argument",
      message: expect.stringMatching(/a, b:.* b, c$/),
      remedy: expect.stringContaining("upgrade"),
    }),
  );
});

test("planLagStart: without any status, it has nothing to refuse or to wait for", () => {
  expect(planLagStart([], [A])).toEqual({ committedIndex: 0, awaited: new Map() });
});

/** The time for which it waits for B to apply index 42, if B has the given status at first, and is ready after `readyAfterMs`. */
async function waitedMsOf(given: object, { readyAfterMs = 300, signal = new AbortController().signal } = {}) {
  const clock = createSteppingClock();
  const startMs = clock.nowMs();
  const statuses = async () => [
    { ...leader, whyUnreadable: "it is not awaited" },
    { ...learner, appliedIndex: 42, ...(clock.nowMs() - startMs < readyAfterMs && given) },
  ];
  await awaitLagStart({ clock, statuses }, { committedIndex: 42, awaited: new Map([[B, 42]]) }, signal);
  return clock.nowMs() - startMs;
}

test.for([
  ["does not wait for a replica that has the earlier writes", {}, 0],
  ["waits until the replica has applied them", { appliedIndex: 41 }, 300],
  ["waits until it serves reads", { whyUnreadable: "it is starting" }, 300],
  ["waits until its delay has begun", { replicationDelayMs: 2_000, freshnessAgeMs: null }, 300],
] as const)("awaitLagStart: %s", async ([, given, expectedMs]) => {
  expect(await waitedMsOf(given)).toBe(expectedMs);
});

test("awaitLagStart: a replica that stays behind ends the wait at its limit, without an error", async () => {
  expect(await waitedMsOf({ appliedIndex: 41 }, { readyAfterMs: Infinity })).toBe(LAG_START_MS_MAX);
});

test("awaitLagStart: an abort ends the wait", async () => {
  expect(await waitedMsOf({ appliedIndex: 41 }, { signal: AbortSignal.abort() })).toBe(0);
});
