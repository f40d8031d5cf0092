import { createEpoch, createLogIndex, createTerm, createWallMs } from "@kvorum/base";
import { createEntry, decodeEntry, type Entry } from "@kvorum/raft";
import { readEpochTail, type TailSources } from "@kvorum/replica";
import { expect, test } from "vitest";
import { BRANCH, BRANCHES } from "./testing/branch.ts";

const NO_BRANCHES = { ...BRANCHES, list: () => [] };

/** The indexes in each batch. */
function tailOf(disk: {
  epoch: number;
  last: number;
  first?: number;
  fork: number;
  kept?: boolean;
  payloadBytes?: number;
}): number[][] {
  const epoch = createEpoch(disk.epoch);
  const entryAt = (index: number): Entry =>
    createEntry({
      epoch,
      term: createTerm(1),
      index: createLogIndex(index),
      kind: "noop",
      leaderTimeMs: createWallMs(0),
      payload: new Uint8Array(disk.payloadBytes ?? 0),
    });
  const sources: TailSources = {
    log: {
      lineage: { epoch, promised: null, resetting: false },
      firstIndex: createLogIndex(disk.first ?? 1),
      lastIndex: createLogIndex(disk.last),
      slice: (from) => [entryAt(from)],
    },
    branches: disk.kept ? BRANCHES : NO_BRANCHES,
    status: { commitIndex: createLogIndex(disk.last), isRecovering: false },
  };
  const batches = readEpochTail(sources, { epoch: BRANCH.epoch, forkIndex: createLogIndex(disk.fork) });
  return batches.map(({ frames }) => frames.map((frame) => decodeEntry(frame).index));
}

test("readEpochTail: from the log, from a branch, or from both", () => {
  expect(tailOf({ epoch: 0, last: 4, fork: 2 })).toEqual([[3, 4]]);
  expect(tailOf({ epoch: 1, last: 9, fork: 4, kept: true })).toEqual([[5, 6, 7]]);
  expect(tailOf({ epoch: 0, last: 4, fork: 2, kept: true })).toEqual([[3, 4, 5, 6, 7]]);
});

test("readEpochTail: a long tail is split into batches", () => {
  expect(tailOf({ epoch: 0, last: 3, fork: 0, payloadBytes: 400_000 })).toEqual([[1, 2], [3]]);
});

test("readEpochTail: only a log of that epoch can confirm an empty tail", () => {
  expect(tailOf({ epoch: 0, last: 4, fork: 4 })).toEqual([[]]);
  expect(tailOf({ epoch: 0, last: 0, fork: 4 })).toEqual([]);
  expect(tailOf({ epoch: 1, last: 9, fork: 4 })).toEqual([]);
  expect(tailOf({ epoch: 0, first: 10, last: 9, fork: 4 })).toEqual([]);
});
