import { createEpoch, createInstantMs, createLogIndex } from "@kvorum/base";
import type { Consistency } from "@kvorum/kv";
import { expect, test } from "vitest";
import {
  consistencyOf,
  type ReadContext,
  type ReadDecision,
  type ReadOperation,
  verifyConfirmedRead,
  verifyLocalRead,
} from "./read-context.ts";

const at = (epoch: number, index: number) => ({ epoch: createEpoch(epoch), index: createLogIndex(index) });
const read = (consistency: Consistency): ReadOperation => ({ kind: "read", ranges: [], consistency, timeoutMs: 1 });
const bounded = (maxStalenessMs: number) => read({ level: "bounded", maxStalenessMs });
const session = (epoch: number, index: number) => read({ level: "session", bookmark: at(epoch, index) });
const STRONG = read({ level: "strong" });
const EVENTUAL = read({ level: "eventual" });
const LIST: ReadOperation = { kind: "list_databases", timeoutMs: 1 };

const CONTEXT: ReadContext = {
  now: createInstantMs(0),
  position: at(3, 10),
  epoch: createEpoch(3),
  ageMs: 0,
  provenAgeMs: 50,
  mayServe: true,
  excludesLaterEpochs: () => false,
  whyUnreadable: null,
  checkBookmark: () => ({ ok: true }),
};
const ON_BRANCH = { checkBookmark: () => ({ ok: false, message: "the branch" }) as const };

const wordOf = (decision: ReadDecision) => (decision.kind === "refuse" ? decision.code : decision.kind);

test.for([
  // The decisions without and with a confirmation of leadership.
  ["an eventual read", EVENTUAL, {}, "serve", "serve"],
  ["a strong read", STRONG, {}, "ask_leader", "serve"],
  ["a list of databases", LIST, {}, "ask_leader", "serve"],
  ["a bound that the proven age meets", bounded(50), {}, "serve", "serve"],
  ["a bound below the proven age", bounded(49), {}, "ask_leader", "serve"],
  ["any bound without a proof", bounded(1e9), { provenAgeMs: null }, "ask_leader", "serve"],
  ["a bookmark at the applied position", session(3, 10), {}, "serve", "serve"],
  ["a bookmark of an earlier epoch", session(2, 9), {}, "serve", "serve"],
  ["a bookmark past the applied index", session(3, 11), {}, "wait", "bookmark_lost"],
  ["a bookmark of an epoch that may have begun", session(4, 9), {}, "wait", "wait"],
  [
    "a bookmark of an epoch that cannot have",
    session(4, 9),
    { excludesLaterEpochs: () => true },
    "wait",
    "bookmark_lost",
  ],
  ["a bookmark of an abandoned branch", session(2, 9), ON_BRANCH, "bookmark_lost", "bookmark_lost"],
  ["a read without the region lease", EVENTUAL, { mayServe: false }, "serve", "wait"],
  ["a diverged state", EVENTUAL, { whyUnreadable: "why", mayServe: false }, "replica_diverged", "replica_diverged"],
] as const)("read rules: %s", ([, operation, changes, local, confirmed]) => {
  const context = { ...CONTEXT, ...changes };
  const decisions = [verifyLocalRead(operation, context), verifyConfirmedRead(operation, context)];
  expect(decisions.map(wordOf)).toEqual([local, confirmed]);
});

test("read rules: a list of databases is a strong read", () => {
  expect(consistencyOf(LIST)).toEqual({ level: "strong" });
});

test("read rules: the refusal of a bookmark that was never issued names it and the end of the log", () => {
  expect(verifyConfirmedRead(session(3, 77), CONTEXT)).toMatchObject({
    message: expect.stringMatching(/77\b.*\b10\b/),
  });
});
