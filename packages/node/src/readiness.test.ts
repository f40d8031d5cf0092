import { createLogIndex, parseDatacenterId } from "@kvorum/base";
import { expect, test } from "vitest";
import { createReadiness } from "./readiness.ts";

const RESTARTED = {
  role: "follower",
  appliedIndex: createLogIndex(7),
  lagEntries: 0,
  catchUp: null,
  diverged: null,
  removal: null,
  isRecovering: false,
  freshnessAgeMs: null,
} as const;

test("readiness: a voter is ready once it has caught up and may vote, and stays ready without a leader", () => {
  const current = { ...RESTARTED, freshnessAgeMs: 0 };
  expect([RESTARTED, { ...current, isRecovering: true }, current, RESTARTED].map(createReadiness())).toEqual([
    false,
    false,
    true,
    true,
  ]);
});

test("readiness: a learner is ready with any state, unless it knows that it is far behind", () => {
  const learner = { ...RESTARTED, role: "learner" } as const;
  expect(
    [{ ...learner, appliedIndex: createLogIndex(0) }, learner, { ...learner, lagEntries: 50_000 }].map(
      createReadiness(),
    ),
  ).toEqual([false, true, false]);
});

test("readiness: a replica that needed a snapshot is not ready until it knows that it has caught up", () => {
  const learner = { ...RESTARTED, role: "learner" } as const;
  const fetching = { ...learner, catchUp: { kind: "snapshot", rows: 1, rowsTotal: 9 } } as const;
  const steps = [learner, fetching, learner, { ...learner, freshnessAgeMs: 0 }, learner];
  expect(steps.map(createReadiness())).toEqual([true, false, false, true, true]);
});

test.for([0, 7])("readiness: a node that has stopped serving at index %i is not ready", (index) => {
  const current = { ...RESTARTED, freshnessAgeMs: 0 };
  const diverged = { index: createLogIndex(index), own: "a", others: "b", datacenter: parseDatacenterId("peer") };
  expect([current, { ...current, diverged }].map(createReadiness())).toEqual([true, false]);
});
