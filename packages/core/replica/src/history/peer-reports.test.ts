import {
  createEpoch,
  createInstantMs,
  createLogIndex,
  createTerm,
  createWallMs,
  KvorumError,
  parseDatacenterId,
} from "@kvorum/base";
import { checksumOf, createEntry } from "@kvorum/raft";
import { expect, test } from "vitest";
import { HISTORY_SUMMARY_INTERVAL_MS, OTHER_HISTORY_SHOWN_MS, PEER_POLL } from "../limits.ts";
import type { LogStore } from "../ports/log-store.ts";
import type { PeerMessage } from "../ports/peer-transport.ts";
import { PeerReports } from "./peer-reports.ts";
import type { CommitPoint, ProcessReport } from "./process-report.ts";

const [SELF, PEER] = [parseDatacenterId("self"), parseDatacenterId("peer")];
const END = { lastIndex: createLogIndex(10), lastTerm: createTerm(2) };
const HEARTBEAT = { kind: "heartbeat" } as PeerMessage;
const PING: PeerMessage = { kind: "ping", pingId: 1 };

function entryAt(index: number) {
  const position = { epoch: createEpoch(1), term: createTerm(2), index: createLogIndex(index) };
  return createEntry({ ...position, kind: "noop", payload: new Uint8Array(0), leaderTimeMs: createWallMs(0) });
}

/** Process 1, in epoch 1. Its log has the entries 4 to 10 of term 2, and 8 is committed. */
function createReports() {
  const time = { nowMs: 0 };
  const base = { epoch: 1, term: 2, index: 3 };
  const log = {
    base,
    lastIndex: 10,
    lineage: { epoch: 1 },
    entryAt: (index: number) => (index > 3 ? entryAt(index) : undefined),
  };
  const clock = { now: () => createInstantMs(time.nowMs) };
  const reports = new PeerReports({ self: SELF, processId: 1, log: log as unknown as LogStore, clock });
  reports.update(8, 0, clock.now());
  return { reports, time, log, conflicts: () => reports.conflictsOf(SELF, END).map(({ kind }) => kind) };
}

function reportOf(index: number, commit: Partial<CommitPoint> = {}, given: Partial<ProcessReport> = {}): ProcessReport {
  const point = { epoch: 1, term: 2, index, checksum: checksumOf(entryAt(index)), ...commit };
  return {
    datacenter: PEER,
    processId: 2,
    sequence: 1,
    regionLeaseMs: 0,
    reached: [1],
    duplicates: [],
    commit: point,
    ...given,
  };
}

test.for([
  ["an earlier commit of this log", reportOf(6), []],
  ["an entry of this log that is not known to be committed here", reportOf(10), []],
  ["no commit", reportOf(6, {}, { commit: null }), []],
  ["a commit past this log", reportOf(11), ["ahead"]],
  ["a commit of a later term", reportOf(9, { term: 3 }), ["ahead"]],
  ["another entry in place of an uncommitted one", reportOf(9, { checksum: 1 }), ["ahead"]],
  ["a later epoch", reportOf(6, { epoch: 2 }), ["ahead"]],
  ["a longer log of an earlier epoch", reportOf(20, { epoch: 0 }), []],
  ["another term at a committed index", reportOf(6, { term: 1 }), ["forked"]],
  ["the same index and term with another checksum", reportOf(6, { checksum: 1 }), ["forked"]],
  ["a commit whose checksum the peer has compacted", reportOf(6, { checksum: null }), []],
  ["another entry at the last committed index", reportOf(8, { checksum: 1 }), ["forked"]],
  ["another entry on the branch of an earlier epoch", reportOf(6, { epoch: 0, term: 1 }), []],
  ["a commit whose checksum is compacted here", reportOf(3), []],
  ["another term at this log's base", reportOf(3, { term: 1 }), ["forked"]],
  ["a commit that is compacted here", reportOf(2, { term: 1 }), []],
  ["another process under this name", reportOf(6, {}, { duplicates: [1] }), ["duplicate"]],
  ["an answer from another member's address", reportOf(11, {}, { datacenter: "other" }), []],
] as const)("PeerReports: %s", ([, report, expected]) => {
  const { reports, conflicts } = createReports();
  reports.answered(PEER, report);
  expect(conflicts()).toEqual(expected);
  expect(reports.hasConfirmed(PEER)).toBe(report.datacenter === PEER);
  expect(reports.admits(PEER, report, HEARTBEAT)).toBe(!expected.some((kind) => kind === "forked"));
});

// Only the end of another voter's log is known here, so its entries cannot be compared.
test.for([
  ["is longer, but ends in an earlier term", 12, 1, ["ahead"]],
  ["is shorter", 8, 2, ["ahead"]],
  ["ends at the commit", 9, 2, []],
  ["ends in a later term", 12, 3, []],
] as const)("PeerReports: a commit, and another voter whose log %s", ([, index, term, expected]) => {
  const { reports } = createReports();
  reports.answered(PEER, reportOf(9));
  const end = { lastIndex: createLogIndex(index), lastTerm: createTerm(term) };
  expect(reports.conflictsOf(parseDatacenterId("candidate"), end).map(({ kind }) => kind)).toEqual(expected);
});

test("PeerReports: a caller counts only once it has answered at the peer's address", () => {
  const { reports, conflicts } = createReports();
  reports.admits(PEER, reportOf(11), HEARTBEAT);
  expect([conflicts(), reports.hasUnverifiedCaller(PEER)]).toEqual([[], true]);
  reports.answered(PEER, reportOf(11), reports.nextPingId());
  expect([conflicts(), reports.hasUnverifiedCaller(PEER)]).toEqual([["ahead"], false]);
});

test.for([
  ["before the ping is a duplicate", 0, false],
  ["after the ping may be a successor", 1, true],
] as const)("PeerReports: another process that called %s", ([, position, isAdmitted]) => {
  const { reports } = createReports();
  const clone = reportOf(6, {}, { processId: 3 });
  let pingId = position === 1 ? reports.nextPingId() : 0;
  reports.admits(PEER, clone, HEARTBEAT);
  pingId ||= reports.nextPingId();
  reports.answered(PEER, reportOf(6), pingId);
  expect(reports.admits(PEER, clone, HEARTBEAT)).toBe(isAdmitted);
});

test("PeerReports: a delayed report does not replace a later one", () => {
  const { reports, conflicts } = createReports();
  reports.answered(PEER, reportOf(11, {}, { sequence: 2 }));
  reports.admits(PEER, reportOf(6), HEARTBEAT);
  expect(conflicts()).toEqual(["ahead"]);
});

test.for([
  [0, ["ahead"]],
  [PEER_POLL.unlistedCallerMs, []],
] as const)("PeerReports: an unlisted caller's later commit, %i ms after the start", ([nowMs, expected]) => {
  const { reports, time, conflicts } = createReports();
  time.nowMs = nowMs;
  reports.calledByUnlisted(PEER, reportOf(11));
  expect(conflicts()).toEqual(expected);
});

test("PeerReports: an unlisted caller without a later commit does not count", () => {
  const { reports, conflicts } = createReports();
  reports.calledByUnlisted(PEER, reportOf(10, { checksum: 1 }));
  expect(conflicts()).toEqual([]);
});

test("PeerReports: any message of the process at the peer's address updates its report", () => {
  const { reports, conflicts } = createReports();
  reports.answered(PEER, reportOf(6));
  reports.admits(PEER, reportOf(11, {}, { sequence: 2 }), HEARTBEAT);
  expect(conflicts()).toEqual(["ahead"]);
});

test("PeerReports: a peer that has reached only another process has not confirmed this one, unless it cannot tell", () => {
  const { reports } = createReports();
  reports.answered(PEER, reportOf(6, {}, { reached: [9] }));
  expect(reports.hasConfirmed(PEER)).toBe(false);
  reports.answered(PEER, undefined);
  expect(reports.hasConfirmed(PEER)).toBe(true);
});

test("PeerReports: a conflict with this node's name or uncommitted entries does not concern another voter", () => {
  const { reports } = createReports();
  reports.answered(PEER, reportOf(9, { checksum: 1 }, { duplicates: [1] }));
  expect(reports.conflictsOf(parseDatacenterId("candidate"), END)).toEqual([]);
});

test("PeerReports: a clone may ping, and the answer tells it that it is one", () => {
  const { reports, time } = createReports();
  const clone = reportOf(6, {}, { processId: 3 });
  reports.admits(PEER, reportOf(6), HEARTBEAT);
  reports.answered(PEER, reportOf(6), reports.nextPingId());
  expect([reports.own, reports.duplicateCallers]).toMatchObject([{ reached: [2], duplicates: [] }, []]);
  reports.admits(PEER, clone, HEARTBEAT);
  const pingId = reports.nextPingId();
  // A clone that keeps calling must not pass for a successor.
  reports.admits(PEER, clone, HEARTBEAT);
  reports.answered(PEER, reportOf(6), pingId);
  expect([PING, HEARTBEAT].map((message) => reports.admits(PEER, clone, message))).toEqual([true, false]);
  expect([reports.own?.duplicates, reports.duplicateCallers]).toEqual([[3], [PEER]]);
  time.nowMs = OTHER_HISTORY_SHOWN_MS;
  expect(reports.duplicateCallers).toEqual([]);
});

test("PeerReports: a new commit is reported for a ping, and otherwise after an interval", () => {
  const { reports } = createReports();
  reports.update(9, 0, createInstantMs(0));
  expect(reports.own?.commit?.index).toBe(8);
  reports.admits(PEER, reportOf(6), PING);
  expect(reports.own?.commit?.index).toBe(9);
  reports.update(10, 0, createInstantMs(HISTORY_SUMMARY_INTERVAL_MS));
  expect(reports.own?.commit?.index).toBe(10);
});

test("PeerReports: a commit of this epoch, where this log has committed an entry of the previous one, is a fork", () => {
  const { reports, log, conflicts } = createReports();
  log.lineage.epoch = 2;
  reports.answered(PEER, reportOf(6, { epoch: 2 }));
  expect(conflicts()).toEqual(["forked"]);
});

test("PeerReports: a damaged entry is not reported as a commit", () => {
  const { reports, log } = createReports();
  log.entryAt = () => {
    throw new KvorumError("data_corrupt", "a wrong checksum");
  };
  reports.logChanged(8);
  expect(reports.own?.commit).toBeNull();
});
