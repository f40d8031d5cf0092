// Tests the leadership transfer policy against a stub role. End-to-end tests are in
// test/replication/replica/graceful-shutdown.heavy.test.ts.
import {
  addMs,
  createInstantMs,
  createLogIndex,
  createTerm,
  type DatacenterId,
  type InstantMs,
  parseDatacenterId,
  parseRegion,
} from "@kvorum/base";
import type { Progress, RaftStatus, Transfer } from "@kvorum/raft";
import { expect, test } from "vitest";
import { LEADERSHIP_TRANSFER_MS_MAX, VOTER_LAG_ENTRIES_MAX } from "../limits.ts";
import { ShutdownTransfer, transferTargets } from "./shutdown-transfer.ts";

const SELF = parseDatacenterId("us-east4-a");
const B = parseDatacenterId("us-east4-b");
const C = parseDatacenterId("us-east4-c");
const FAR = parseDatacenterId("europe-west3-a");
const NOW = createInstantMs(1_000);
const LAST_INDEX = createLogIndex(10_000);
const UP_TO_DATE: Progress = {
  state: "replicate",
  matchIndex: LAST_INDEX,
  nextIndex: createLogIndex(LAST_INDEX + 1),
  inflightBytes: 0,
  recentlyActive: true,
  isLeaving: false,
};
const membership = { findRegion: (id: DatacenterId) => parseRegion(id.slice(0, -2)) };

type Followers = readonly (readonly [DatacenterId, Partial<Progress>])[];

function progressOf(followers: Followers): RaftStatus["progress"] {
  return new Map(followers.map(([id, fields]) => [id, { ...UP_TO_DATE, ...fields }]));
}

function order(followers: Followers, voters: readonly DatacenterId[] = [SELF, B, C, FAR]): readonly DatacenterId[] {
  const configuration = { voters, outgoing: [], learners: [] };
  return transferTargets(
    { configuration, lastIndex: LAST_INDEX, progress: progressOf(followers) },
    { self: SELF, membership },
  );
}

/** A stub voter that leads until the test changes that, and its leadership transfer. */
class Leaving {
  readonly events: string[] = [];
  readonly asked: DatacenterId[] = [];
  readonly kind = "voter";
  raftRole: RaftStatus["role"] = "leader";
  leader: DatacenterId | null = SELF;
  transferTo: DatacenterId | null = null;
  answer: Transfer = { ok: true };
  progress: RaftStatus["progress"];
  leaves = 0;
  now: InstantMs = NOW;
  readonly #handOver: ShutdownTransfer;

  constructor(followers: Followers) {
    this.progress = progressOf(followers);
    const observer = {
      event: (name: string, details: object) => this.events.push(`${name} ${JSON.stringify(details)}`),
    };
    this.#handOver = new ShutdownTransfer({ self: SELF, membership, observer }, NOW);
  }

  get status(): RaftStatus {
    return {
      role: "leader",
      term: createTerm(3),
      leader: this.leader,
      commitIndex: LAST_INDEX,
      lastIndex: LAST_INDEX,
      persistedIndex: LAST_INDEX,
      configuration: { voters: [SELF, ...this.progress.keys()], outgoing: [], learners: [] },
      configurationIndex: createLogIndex(0),
      confirmedAtMs: NOW,
      isRecovering: false,
      transferTo: this.transferTo,
      progress: this.progress,
    };
  }

  leave(): void {
    this.leaves += 1;
  }

  transferLeadership(to: DatacenterId): Transfer {
    this.asked.push(to);
    this.transferTo = this.answer.ok ? to : null;
    return this.answer;
  }

  isOver(): boolean {
    return this.#handOver.advance(this, this.now);
  }
}

test("transferTargets: the voter with the longest log comes first", () => {
  expect(
    order([
      [B, { matchIndex: createLogIndex(9_990) }],
      [C, {}],
    ]),
  ).toEqual([C, B]);
  expect(
    order([
      [C, {}],
      [B, {}],
    ]),
  ).toEqual([B, C]);
});

test("transferTargets: the local region comes before another, however long that one's log", () => {
  expect(
    order([
      [FAR, {}],
      [B, { matchIndex: createLogIndex(9_000) }],
    ]),
  ).toEqual([B, FAR]);
});

test("transferTargets: excludes unresponsive, leaving, lagging and unmatched followers, and non-voters", () => {
  expect(
    order([
      [B, { recentlyActive: false }],
      [C, { isLeaving: true }],
    ]),
  ).toEqual([]);
  const farBehind = createLogIndex(LAST_INDEX - VOTER_LAG_ENTRIES_MAX - 1);
  expect(
    order([
      [B, { matchIndex: farBehind }],
      [C, { state: "probe" }],
    ]),
  ).toEqual([]);
  expect(order([[B, {}]], [SELF, C])).toEqual([]);
});

test("hand-over: a follower has nothing to transfer, and declines leadership from then on", () => {
  const role = new Leaving([]);
  role.raftRole = "follower";
  role.leader = null;
  expect(role.isOver()).toBe(true);
  expect([role.leaves, role.events]).toEqual([1, []]);
  const learner = new ShutdownTransfer({ self: SELF, membership, observer: { event: () => undefined } }, NOW);
  expect(learner.advance({ kind: "learner" }, NOW)).toBe(true);
});

test("hand-over: a candidate waits for its election, then transfers leadership", () => {
  const role = new Leaving([[B, {}]]);
  role.raftRole = "candidate";
  expect(role.isOver()).toBe(false);
  role.raftRole = "leader";
  expect(role.isOver()).toBe(false);
  expect(role.asked).toEqual([B]);
});

test("hand-over: a lone voter stops at once", () => {
  const role = new Leaving([]);
  expect(role.isOver()).toBe(true);
  expect(role.events).toEqual([]);
});

test("hand-over: it ends when another leader is known, not when the old one steps down", () => {
  const role = new Leaving([[B, {}]]);
  expect(role.isOver()).toBe(false);
  expect(role.isOver()).toBe(false);
  expect(role.asked).toEqual([B]);
  role.raftRole = "follower";
  role.leader = null;
  expect(role.isOver()).toBe(false);
  role.leader = B;
  expect(role.isOver()).toBe(true);
  expect(role.leaves).toBe(1);
  expect(role.events).toEqual(['hand_over {"to":"us-east4-b","term":3}', 'handed_over {"to":"us-east4-b"}']);
});

test("hand-over: a voter that declines is not retried, the next one is tried, and then the transfer ends", () => {
  const role = new Leaving([
    [B, {}],
    [C, {}],
  ]);
  expect(role.isOver()).toBe(false);
  role.transferTo = null;
  expect(role.isOver()).toBe(false);
  role.transferTo = null;
  expect(role.isOver()).toBe(true);
  expect(role.asked).toEqual([B, C]);
  expect(role.events.at(-1)).toBe('hand_over_failed {"why":"no other voter can lead"}');
});

test("hand-over: waits during a configuration change, then retries", () => {
  const role = new Leaving([[B, {}]]);
  role.answer = { ok: false, reason: "change_in_flight" };
  expect(role.isOver()).toBe(false);
  role.answer = { ok: true };
  expect(role.isOver()).toBe(false);
  expect([role.asked, role.transferTo]).toEqual([[B, B], B]);
});

test("hand-over: times out at the limit", () => {
  const role = new Leaving([[B, {}]]);
  expect(role.isOver()).toBe(false);
  role.now = addMs(NOW, LEADERSHIP_TRANSFER_MS_MAX - 1);
  expect(role.isOver()).toBe(false);
  role.now = addMs(NOW, LEADERSHIP_TRANSFER_MS_MAX);
  expect(role.isOver()).toBe(true);
  expect(role.events.at(-1)).toBe('hand_over_failed {"why":"no voter became the leader in time"}');
});
