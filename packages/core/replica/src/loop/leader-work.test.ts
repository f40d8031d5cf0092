import { createInstantMs, createLogIndex, createTerm, createWallMs, parseDatacenterId } from "@kvorum/base";
import { expect, test } from "vitest";
import type { LeaderView } from "../requests/router.ts";
import type { VoterRole } from "../roles/voter-role.ts";
import { LeaderWork, type LeaderWorkOptions } from "./leader-work.ts";

const NOW = createInstantMs(100);
const self = parseDatacenterId("us-east4-a");

function workWithDueTake() {
  const looks: string[] = [];
  const options = {
    clock: { wallNow: () => createWallMs(5_000) },
    quorumClock: { read: (ownMs: number) => ownMs, isConfirmed: true },
    state: { read: () => null },
    applier: { appliedIndex: createLogIndex(1), sweepDueAtMs: null },
    fullDisk: { transferIfDiskFull: () => null },
    stalledDisk: { tick: () => undefined },
    router: {
      takeDue: () => looks.push("looked"),
      waiting: [],
      propose: () => undefined,
      takesWakeAtMs: () => NOW,
    },
    clusterVersion: { toLog: 8 },
  } as unknown as LeaderWorkOptions;
  const role = { term: createTerm(1), leaderTimeMs: 0 } as unknown as VoterRole;
  const view: LeaderView = { self, isLeader: true, mayServe: true, leader: self, guesses: [] };
  return { work: new LeaderWork(options), role, view, looks };
}

test("LeaderWork: a region without its lease neither proposes takes nor wakes up for due messages", () => {
  const { work, role, view, looks } = workWithDueTake();
  work.propose(role, { ...view, mayServe: false }, NOW);
  expect([looks.length, work.wakeAtMs(NOW)]).toEqual([0, Number.POSITIVE_INFINITY]);
  work.propose(role, view, NOW);
  expect([looks.length, work.wakeAtMs(NOW)]).toEqual([1, NOW]);
});
