import { createInstantMs, createLogIndex } from "@kvorum/base";
import { expect, test } from "vitest";
import { COMMIT_TIMES_KEPT } from "../limits.ts";
import { CommitTimes } from "./commit-times.ts";

const INDEX = createLogIndex(7);

function recorded(): CommitTimes {
  const times = new CommitTimes();
  times.record(INDEX, createInstantMs(100));
  return times;
}

test.for([
  ["keeps the time of each index", 8, 200, 100],
  ["a later report replaces a time", 7, 200, 200],
  ["a report without a time does not", 7, Number.NaN, 100],
  ["an evicted time is unknown", 7 + COMMIT_TIMES_KEPT, 200, Number.NaN],
] as const)("CommitTimes: %s", ([, index, atMs, expectedMs]) => {
  const times = recorded();
  times.record(createLogIndex(index), createInstantMs(atMs));
  expect(times.at(INDEX)).toBe(expectedMs);
});

test("CommitTimes: a new epoch starts without times", () => {
  const times = recorded();
  times.forget();
  expect(times.at(INDEX)).toBeNaN();
});
