import { createInstantMs, createLogIndex, createTerm, parseDatacenterId } from "@kvorum/base";
import { expect, test } from "vitest";
import { PeerReports } from "../history/peer-reports.ts";
import type { ProcessReport } from "../history/process-report.ts";
import { PEER_POLL } from "../limits.ts";
import type { PeerMessage } from "../ports/peer-transport.ts";
import { LeadershipGuard } from "./leadership-guard.ts";

const [SELF, NEAR, FAR] = [parseDatacenterId("self"), parseDatacenterId("near"), parseDatacenterId("far")];
const LEADERLESS = { kind: "voter", isLeader: false, leader: null, lastIndex: 10, term: 2 };
const FOLLOWER = { ...LEADERLESS, leader: NEAR };
const LEADER = { ...LEADERLESS, isLeader: true, leader: SELF };
const COMMIT = { epoch: 1, term: 2, index: 10, checksum: null };
const REPORT = { processId: 2, sequence: 1, regionLeaseMs: 0, reached: [1], duplicates: [], commit: COMMIT };

/** Process 1 has just started, on a log that is compacted up to its last commit. */
function start({ epoch = 1, removal = null }: { epoch?: number; removal?: { epoch: number } | null } = {}) {
  let nowMs = 0;
  const pinged: string[] = [];
  const clock = { now: () => createInstantMs(nowMs) };
  const log = { base: COMMIT, lastIndex: 10, lineage: { epoch }, entryAt: () => undefined };
  const reports = new PeerReports({ self: SELF, processId: 1, log: log as never, clock });
  reports.update(10, 0, clock.now());
  const guard = new LeadershipGuard({
    self: SELF,
    membership: { peers: [SELF, NEAR, FAR].map((datacenter) => ({ datacenter })) },
    log,
    transport: { send: (to: string) => pinged.push(to) },
    histories: { reports, removal },
  } as never);
  return {
    reports,
    mayLead: () => guard.mayLead(SELF, { lastIndex: createLogIndex(10), lastTerm: createTerm(2) }),
    conflicts: (role: object) => guard.conflicts(role as never).map(({ kind }) => kind),
    answer: (datacenter: typeof SELF, given: Partial<ProcessReport> = {}) =>
      reports.answered(datacenter, { ...REPORT, datacenter, ...given }),
    /** @returns the peers that were pinged */
    tick: (role: object, afterMs: number = PEER_POLL.roundMs) => {
      nowMs += afterMs;
      guard.tick(role as never, clock.now());
      return pinged.splice(0);
    },
  };
}

test("leadership guard: after a start, it pings until every peer has confirmed this process", () => {
  const node = start();
  expect([node.tick(LEADERLESS), node.tick(LEADERLESS, 1)]).toEqual([[NEAR, FAR], []]);
  node.answer(NEAR);
  node.answer(FAR, { reached: [] });
  expect([node.tick(LEADERLESS), node.mayLead()]).toEqual([[FAR], false]);
  node.answer(FAR, { sequence: 2 });
  expect([node.tick(LEADERLESS), node.mayLead()]).toEqual([[], true]);
});

test("leadership guard: the wait for a silent peer ends after a number of rounds, however long the process was paused", () => {
  const node = start();
  for (let round = 0; round < PEER_POLL.startRounds; round++) {
    node.tick(LEADERLESS, 60_000);
  }
  expect(node.mayLead()).toBe(false);
  node.tick(LEADERLESS);
  expect([node.mayLead(), node.tick(LEADERLESS)]).toEqual([true, [NEAR, FAR]]);
});

test("leadership guard: a leader ends the wait only if it has answered at its address", () => {
  const node = start();
  node.tick(FOLLOWER);
  expect(node.mayLead()).toBe(false);
  node.answer(NEAR);
  expect([node.tick(FOLLOWER), node.mayLead()]).toEqual([[], true]);
  expect(node.tick(FOLLOWER, PEER_POLL.silenceMs)).toEqual([FAR]);
});

const [AHEAD, FORKED] = [{ commit: { ...COMMIT, index: 11 } }, { commit: { ...COMMIT, term: 1 } }];

test.for([
  ["a later commit", AHEAD, {}, false],
  ["a fork", FORKED, {}, false],
  ["a fork before a forced failover", FORKED, { epoch: 2 }, true],
  ["a clone of this node, before a forced failover", { duplicates: [1] }, { epoch: 2 }, false],
  ["a later commit, and this node's removal in a later epoch", AHEAD, { removal: { epoch: 2 } }, true],
  ["a later commit, and this node's removal in this epoch", AHEAD, { removal: { epoch: 1 } }, false],
] as const)("leadership guard: a peer reports %s", ([, report, options, mayLead]) => {
  const node = start(options);
  node.answer(NEAR);
  node.answer(FAR, report);
  expect(node.mayLead()).toBe(mayLead);
});

test("leadership guard: a later commit is a conflict only for a voter without a leader", () => {
  const node = start();
  node.answer(FAR, AHEAD);
  expect([LEADERLESS, FOLLOWER, { ...LEADERLESS, kind: "learner" }].map(node.conflicts)).toEqual([["ahead"], [], []]);
});

test.for([
  ["a leader pings every silent peer", LEADER, [NEAR, FAR]],
  ["a follower pings a silent peer only if it has a conflict", FOLLOWER, [FAR]],
] as const)("leadership guard: %s", ([, role, expected]) => {
  const node = start();
  node.answer(NEAR);
  node.answer(FAR, FORKED);
  expect([node.tick(role), node.tick(role, PEER_POLL.silenceMs), node.tick(role)]).toEqual([[], expected, []]);
});

test("leadership guard: a call of another process causes one ping of the peer's address", () => {
  const node = start();
  node.answer(NEAR);
  node.answer(FAR);
  node.reports.admits(FAR, { ...REPORT, datacenter: FAR, processId: 3 }, { kind: "heartbeat" } as PeerMessage);
  expect([node.tick(FOLLOWER), node.tick(FOLLOWER)]).toEqual([[FAR], []]);
});
