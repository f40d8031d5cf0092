import { expect, test } from "vitest";
import type { ActionOutcome } from "../../protocol/update.ts";
import { answerText } from "./answer-text.ts";

const GET = { kind: "get", client: "b", region: "asia-southeast1", key: "greeting", consistency: "eventual" } as const;

const READ: ActionOutcome = {
  kind: "read",
  value: "v1",
  versionstamp: "00000000000000010000",
  datacenter: "asia-southeast1-a",
  region: "asia-southeast1",
  ageMs: 0,
  isStrong: false,
  missed: null,
  legs: [],
};

function wordsOf(outcome: ActionOutcome) {
  return answerText({ id: 1, atMs: 100, act: GET, ended: { atMs: 101.2, outcome } });
}

test("answer: a stale one shows the missed write and its commit time", () => {
  const missed = { value: "v2", versionstamp: "00000000000000020000", committedBeforeMs: 86.3 };
  expect(wordsOf({ ...READ, missed })).toMatchObject({
    severity: "old",
    headline: "Read in 1.2 ms",
    value: "v1",
    missed: "It missed v2, committed 86 ms before this answer.",
  });
});

test("answer: shows the serving node and the age of its state", () => {
  const agesMs = [0, 40, null];
  expect(agesMs.map((ageMs) => wordsOf({ ...READ, ageMs }).lines)).toEqual([
    ["asia-southeast1-a in Singapore answered. It had every acknowledged commit."],
    ["asia-southeast1-a in Singapore answered. Its data was at most 40 ms old."],
    ["asia-southeast1-a in Singapore answered. Its replication lag was unknown."],
  ]);
});

test("answer: a failure shows the cluster's error message", () => {
  expect(wordsOf({ kind: "failed", code: "unreachable", message: "nobody answers" })).toMatchObject({
    severity: "failed",
    lines: ["nobody answers"],
  });
});
