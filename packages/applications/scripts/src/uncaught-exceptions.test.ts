import { outcomeOf } from "@kvorum/report";
import { expect, test } from "vitest";
import { UncaughtExceptions } from "./uncaught-exceptions.ts";

const exceptionOf = (text: string, place = "app.ts:1") => ({ kind: "Error", text, place, isAssertion: false });

test("UncaughtExceptions: a count includes other messages or lines only if it says so", () => {
  const uncaught = new UncaughtExceptions();
  for (const text of ["got 404", "got 401", "got 401", "got 404", "got 401", "no order 1", "no order 2"]) {
    uncaught.add(exceptionOf(text));
  }
  for (let line = 2; line < 12; line++) {
    uncaught.add(exceptionOf("typo", `app.ts:${line}`));
  }
  const details = uncaught.checks(false).map(({ detail }) => detail);
  expect([...details.slice(0, 3), ...details.slice(-2)]).toEqual([
    "app.ts:1: got 404 (2 times)",
    "app.ts:1: got 401 (3 times)",
    "app.ts:1: no order 1 (2 times, with different messages)",
    "app.ts:8: typo",
    "3 other exceptions",
  ]);
});

test("UncaughtExceptions: a play's failed request is inconclusive only if a fault has failed a call", () => {
  const uncaught = new UncaughtExceptions();
  uncaught.addFailedRequest(exceptionOf("status 500"));
  expect([true, false].flatMap((isExcused) => uncaught.checks(isExcused).map(outcomeOf))).toEqual([
    "inconclusive",
    "failed",
  ]);
});
