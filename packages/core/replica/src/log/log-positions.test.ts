import { createLogIndex } from "@kvorum/base";
import { expect, test } from "vitest";
import { assertLogPositions } from "./log-positions.ts";

const ORDERED = {
  voter: { base: 10, applied: 20, due: 30, applicable: 40, durable: 50, last: 60, commit: 45 },
  learner: { base: 10, applied: 20, due: 30, applicable: 40, durable: 50, last: 60, commit: 70 },
};
const EMPTY = { base: 0, applied: 0, due: 0, applicable: 0, durable: 0, last: 0, commit: 0 };

function check(kind: keyof typeof ORDERED, changed: Partial<typeof EMPTY>): void {
  const indexOf = (name: keyof typeof EMPTY) => createLogIndex(changed[name] ?? ORDERED[kind][name]);
  assertLogPositions(
    {
      kind,
      dueIndex: indexOf("due"),
      applicableIndex: indexOf("applicable"),
      durableIndex: indexOf("durable"),
      lastIndex: indexOf("last"),
      commitIndex: indexOf("commit"),
    },
    { baseIndex: indexOf("base"), appliedIndex: indexOf("applied") },
  );
}

test.for([
  ["voter", {}],
  ["voter", EMPTY],
  ["voter", { commit: 55 }],
  ["learner", {}],
  ["learner", EMPTY],
] as const)("log positions: a %s with %j is in order", ([kind, changed]) => {
  expect(() => check(kind, changed)).not.toThrow();
});

test.for([
  ["voter", { base: 21 }],
  ["learner", { applied: 31 }],
  ["learner", { due: 41 }],
  ["learner", { applicable: 51 }],
  ["voter", { durable: 61 }],
  ["voter", { commit: 39 }],
  ["voter", { commit: 61 }],
  ["learner", { commit: 59 }],
] as const)("log positions: a %s with %j is out of order", ([kind, changed]) => {
  expect(() => check(kind, changed)).toThrow(expect.objectContaining({ code: "invariant_broken" }));
});
