import { createLogIndex } from "@kvorum/base";
import { expect, test } from "vitest";
import { createReadiness } from "./readiness.ts";

const RESTARTED = {
  role: "follower",
  appliedIndex: createLogIndex(7),
  lagEntries: 0,
  catchUp: null,
  whyUnreadable: null,
  removal: null,
  isRecovering: false,
  backlogAgeMs: null,
} as const;

test("readiness: a voter is ready once it has caught up and may vote, and stays ready without a leader", () => {
  const current = { ...RESTARTED, backlogAgeMs: 0 };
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
  const steps = [learner, fetching, learner, { ...learner, backlogAgeMs: 0 }, learner];
  expect(steps.map(createReadiness())).toEqual([true, false, false, true, true]);
});

test.for(["follower", "learner"] as const)("readiness: a %s is not ready while it refuses reads", (role) => {
  const current = { ...RESTARTED, role, backlogAgeMs: 0 };
  const refusing = { ...current, whyUnreadable: "it started without data" };
  expect([refusing, current, refusing].map(createReadiness())).toEqual([false, true, false]);
});
