import { createEpoch, createLogIndex, createTerm } from "@kvorum/base";
import type { Consistency, Outcome } from "@kvorum/kv";
import { expect, test } from "vitest";
import {
  OPERATIONS_OPEN_MAX,
  REQUEST_SWEEP_INTERVAL_MS,
  REQUESTS_OPEN_BYTES_MAX,
  SESSION_WAIT_MS_MAX,
} from "../limits.ts";
import { commit, elsewhere, here, leadingHarness, RouterHarness, told } from "../testing/router-harness.ts";
import type { ReadServer } from "./read-server.ts";

const strong: Consistency = { level: "strong" };
const eventual: Consistency = { level: "eventual" };
const bounded = (maxStalenessMs: number): Consistency => ({ level: "bounded", maxStalenessMs });
const session = (index: number, epoch = 0): Consistency => ({
  level: "session",
  bookmark: { epoch: createEpoch(epoch), index: createLogIndex(index) },
});

test("reads: all that are due in one iteration are served from one snapshot", () => {
  const harness = leadingHarness();
  const answers = [harness.read(eventual), harness.read(session(10)), harness.read(bounded(50)), harness.read(strong)];
  harness.confirm(10);
  harness.iterate();
  expect(answers.flatMap(told)).toEqual(["local", "local", "local", "strong"]);
  expect(harness.snapshots).toBe(1);
});

test("reads: one that exceeds its iteration's budget is served in the next", () => {
  const harness = new RouterHarness();
  const answer = harness.read(eventual);
  const read: ReadServer["read"] = ({ local }, _, defer) => {
    local.forEach(defer);
    return [];
  };
  harness.router.serveReads({ read } as ReadServer, () => harness.context, harness.view, harness.now);
  harness.iterate();
  expect(told(answer)).toEqual(["local"]);
});

test("session: a replica at the bookmark serves the read, and a lagging one waits for apply first", () => {
  const harness = new RouterHarness();
  const answer = harness.read(session(12));
  harness.iterate();
  harness.applied(11);
  harness.passMs(10);
  harness.iterate();
  expect(answer).toEqual([]);
  harness.applied(12);
  harness.iterate();
  expect(told(answer)).toEqual(["local"]);
  expect(harness.forwarded).toEqual([]);
});

test("session: a read is forwarded to the leader after its local wait times out", () => {
  const harness = new RouterHarness();
  harness.read(session(12));
  harness.iterate();
  harness.passMs(SESSION_WAIT_MS_MAX - 1);
  harness.iterate();
  expect(harness.forwarded).toEqual([]);
  harness.passMs(51);
  harness.iterate();
  expect(harness.forwarded).toEqual([`session to ${elsewhere}`]);
});

test("session: half of a short timeout is reserved for the leader", () => {
  const harness = new RouterHarness();
  harness.read(session(12), { timeoutMs: 200 });
  harness.iterate();
  harness.passMs(101);
  harness.iterate();
  expect(harness.forwarded).toEqual([`session to ${elsewhere}`]);
});

test("session: a bookmark of a lost branch is rejected at once, with an explanation", () => {
  const harness = new RouterHarness();
  const message = "epoch 0 ended at index 9, epoch 1 goes on";
  harness.context = { ...harness.context, checkBookmark: () => ({ ok: false, message }) };
  const answer = harness.read(session(10));
  harness.iterate();
  expect(answer).toEqual([{ kind: "failed", code: "bookmark_lost", message, leader: null }]);
});

test("session: the same index of an earlier epoch is not past the bookmark", () => {
  const harness = new RouterHarness();
  const answer = harness.read(session(8, 1));
  harness.iterate();
  expect(answer).toEqual([]);
  harness.applied(11, 1);
  harness.iterate();
  expect(told(answer)).toEqual(["local"]);
});

test("session: a waiting read is rejected once a later epoch shows that its bookmark is lost", () => {
  const harness = new RouterHarness();
  const answer = harness.read(session(12));
  harness.iterate();
  const checkBookmark = () => ({ ok: false, message: "left behind" }) as const;
  harness.context = { ...harness.context, epoch: createEpoch(1), checkBookmark };
  harness.iterate();
  expect(told(answer)).toEqual(["bookmark_lost"]);
});

test("session: a leader that is behind a bookmark of a later epoch does not serve it, confirmed or not", () => {
  const harness = leadingHarness();
  const answer = harness.read(session(8, 1), { fromPeer: true });
  harness.iterate();
  harness.passMs(SESSION_WAIT_MS_MAX + 50);
  harness.iterate();
  harness.confirm(10);
  harness.iterate();
  expect(answer).toEqual([]);
  harness.passMs(5000);
  harness.iterate();
  expect(told(answer)).toEqual(["deadline_exceeded"]);
  expect(answer[0]).toMatchObject({ message: expect.stringContaining("epoch 1 index 8") });
});

test.each([
  ["of its own epoch", session(11), false],
  ["of a later epoch, if it holds the region lease", session(8, 1), true],
])("session: a confirmed leader refuses a bookmark that it never issued, %s", (_, consistency, isLeased) => {
  const harness = leadingHarness();
  harness.context = { ...harness.context, excludesLaterEpochs: () => isLeased };
  const answer = harness.read(consistency);
  harness.iterate();
  harness.passMs(SESSION_WAIT_MS_MAX + 50);
  harness.iterate();
  harness.iterate();
  expect(answer).toEqual([]);
  harness.confirm(10);
  harness.iterate();
  expect(answer).toMatchObject([{ code: "bookmark_lost", message: expect.stringContaining("never issued") }]);
});

test("bounded: served where the age is proven, else by the leader", () => {
  const harness = new RouterHarness();
  const young = harness.read(bounded(50));
  harness.read(bounded(49));
  harness.iterate();
  expect(told(young)).toEqual(["local"]);
  expect(harness.forwarded).toEqual([`bounded to ${elsewhere}`]);
  harness.context = { ...harness.context, provenAgeMs: null };
  harness.read(bounded(3_600_000));
  harness.iterate();
  expect(harness.forwarded).toHaveLength(2);
});

test("bounded: a leader that cannot prove its age either confirms its leadership", () => {
  const harness = leadingHarness();
  harness.context = { ...harness.context, provenAgeMs: null };
  const answer = harness.read(bounded(10), { fromPeer: true });
  harness.iterate();
  expect(harness.router.wakeAtMs(true)).toBe(harness.now);
  harness.confirm(10);
  harness.iterate();
  expect(told(answer)).toEqual(["strong"]);
});

test("bounded: a pause between the proof and the response invalidates the proof", () => {
  const harness = new RouterHarness();
  const answer = harness.read(bounded(60));
  harness.contexts = [{}, { provenAgeMs: 1050 }];
  harness.iterate();
  expect(answer).toEqual([]);
  harness.context = { ...harness.context, provenAgeMs: 1050 };
  harness.iterate();
  expect(harness.forwarded).toEqual([`bounded to ${elsewhere}`]);
});

test("fence: without the region lease a leader rejects linearizable operations at once, and serves the rest", () => {
  const harness = leadingHarness();
  harness.view = { ...harness.view, mayServe: false };
  harness.context = { ...harness.context, mayServe: false };
  const answers = [harness.read(strong), harness.submit(commit()), harness.read(eventual), harness.read(session(3))];
  harness.iterate();
  expect(answers.flatMap(told)).toEqual(["region_fenced", "region_fenced", "local", "local"]);
  expect(answers[0]).toMatchObject([{ message: expect.stringContaining(here) }]);
});

test("fence: an already confirmed strong read is held, and served when the lease is regained", () => {
  const harness = leadingHarness();
  const answer = harness.read(strong);
  harness.confirm(10);
  harness.context = { ...harness.context, mayServe: false };
  harness.iterate();
  expect(answer).toEqual([]);
  harness.context = { ...harness.context, mayServe: true };
  harness.iterate();
  expect(told(answer)).toEqual(["strong"]);
});

test("fence: a response is held if the lease expires during a pause after the read", () => {
  const harness = leadingHarness();
  const answer = harness.read(strong);
  harness.confirm(10);
  harness.contexts = [{}, { mayServe: false }, { mayServe: false }];
  harness.iterate();
  harness.iterate();
  expect(answer).toEqual([]);
  harness.passMs(5000);
  harness.view = { ...harness.view, mayServe: false };
  harness.contexts = [{ mayServe: false }];
  harness.iterate();
  expect(told(answer)).toEqual(["region_fenced"]);
});

test("strong: a read that is confirmed but not yet applied when leadership is lost is forwarded to the new leader", () => {
  const harness = leadingHarness();
  const answer = harness.read(strong);
  harness.confirm(11);
  harness.iterate();
  harness.view = { ...harness.view, isLeader: false, leader: elsewhere };
  harness.applied(11);
  harness.iterate();
  expect(answer).toEqual([]);
  expect(harness.forwarded).toEqual([`strong to ${elsewhere}`]);
});

test("diverged: the state serves no read at any level; operations for the leader are still forwarded", () => {
  const harness = new RouterHarness();
  harness.context = { ...harness.context, whyUnreadable: "diverged" };
  const answers = [harness.read(eventual), harness.read(session(1)), harness.read(bounded(100)), harness.read(strong)];
  harness.iterate();
  expect(answers.flatMap(told)).toEqual(["replica_diverged", "replica_diverged", "replica_diverged"]);
  expect(harness.forwarded).toEqual([`strong to ${elsewhere}`]);
});

test("diverged: a waiting session read fails, and so does a confirmed strong read", () => {
  const harness = leadingHarness();
  const waiting = harness.read(session(12));
  const confirmed = harness.read(strong);
  harness.iterate();
  harness.confirm(10);
  harness.context = { ...harness.context, whyUnreadable: "diverged" };
  harness.iterate();
  expect([...told(waiting), ...told(confirmed)]).toEqual(["replica_diverged", "replica_diverged"]);
});

test("overload: a stalled leader rejects at once past its count and byte limits, and never exceeds them", () => {
  const harness = leadingHarness();
  let refused = 0;
  for (let i = 0; i < 100_000; i++) {
    refused += told(harness.submit(commit()))[0] === "resource_exhausted" ? 1 : 0;
  }
  expect(refused).toBe(100_000 - OPERATIONS_OPEN_MAX);
  expect(harness.router.openCount).toBe(OPERATIONS_OPEN_MAX);
  const stalled = new RouterHarness();
  stalled.view = { ...stalled.view, leader: null };
  const large = commit(60_000);
  const fitting = Math.floor(REQUESTS_OPEN_BYTES_MAX / 60_001);
  const outcomes = Array.from({ length: fitting + 1 }, () => stalled.submit(large));
  expect(outcomes.flatMap(told)).toEqual(["resource_exhausted"]);
  expect(told(stalled.read(eventual))).toEqual([]);
});

test("overload: answered operations free capacity", () => {
  const harness = leadingHarness();
  for (let i = 0; i < OPERATIONS_OPEN_MAX; i++) {
    harness.submit(commit());
  }
  harness.passMs(5000);
  harness.iterate();
  expect(harness.router.openCount).toBe(0);
  const answer = harness.submit(commit());
  harness.router.propose(
    () => ({ ok: true, index: createLogIndex(11), term: createTerm(1) }),
    harness.view,
    harness.now,
  );
  expect(answer).toEqual([]);
});

test("forward: hints that form a cycle are followed twice, and the operation then waits for the next sweep", () => {
  const harness = new RouterHarness();
  const answer = harness.read(strong);
  harness.iterate();
  const hint: Outcome = { kind: "failed", code: "not_leader", message: "", leader: elsewhere };
  const refuseAll = (): void => {
    for (let i = harness.sent.length - 1; i < Math.min(harness.sent.length, 100); i++) {
      harness.router.forwardReturned(harness.lastRequestId, hint, harness.view, harness.now);
      harness.iterate();
    }
  };
  refuseAll();
  expect(harness.forwarded).toHaveLength(3);
  harness.passMs(REQUEST_SWEEP_INTERVAL_MS);
  harness.iterate();
  refuseAll();
  expect(harness.forwarded).toHaveLength(6);
  expect(answer).toEqual([]);
});
