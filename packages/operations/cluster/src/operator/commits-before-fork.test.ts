import { createEpoch, createLogIndex, createTerm, createWallMs, parseClientId } from "@kvorum/base";
import { encodeCommand, encodePayload } from "@kvorum/kv";
import { createEntry } from "@kvorum/raft";
import { expect, test } from "vitest";
import { readCommitsBeforeFork } from "./commits-before-fork.ts";

/** A commit every 10 ms, whose sequence is its index. */
function frameAt(index: number): Uint8Array {
  const commitId = { clientId: parseClientId("0123456789abcdef0123456789abcdef"), sequence: index, finishedBelow: 1 };
  const payload = encodePayload([encodeCommand({ kind: "write", write: { commitId, checks: [], mutations: [] } })]);
  const position = { epoch: createEpoch(0), term: createTerm(1), index: createLogIndex(index) };
  return createEntry({ ...position, kind: "commands", leaderTimeMs: createWallMs(10 * index), payload }).frame;
}

test.each([
  { log: "a young log is read whole", first: 1, fork: 50, oldest: 1, isComplete: true },
  { log: "a long log is read back by a minute", first: 1, fork: 20_000, oldest: 12_001, isComplete: true },
  { log: "a log compacted within the minute is incomplete", first: 900, fork: 1_000, oldest: 900, isComplete: false },
  { log: "a log compacted past the fork is incomplete", first: 2_000, fork: 1_000, oldest: 1_001, isComplete: false },
])("commits before a fork: $log", async ({ first, fork, oldest, isComplete }) => {
  const readLog = async (from: number) => ({
    firstIndex: createLogIndex(first),
    frames: Array.from({ length: from < first ? 0 : 700 }, (_, i) => frameAt(from + i)),
  });
  const found = await readCommitsBeforeFork(readLog, createLogIndex(fork));
  expect(found.isComplete).toBe(isComplete);
  expect(found.records.map(({ sequence }) => sequence).sort((a, b) => a - b)).toEqual(
    Array.from({ length: fork - oldest + 1 }, (_, i) => oldest + i),
  );
});

test("commits before a fork: a log that cannot be read is incomplete", async () => {
  const found = await readCommitsBeforeFork(() => Promise.reject(new Error("unreachable")), createLogIndex(5));
  expect(found).toEqual({ records: [], isComplete: false });
});
