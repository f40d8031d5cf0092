// Tests watches and takes in a Router: where they wait, and how they are woken and ended.
import { addMs, createEpoch, createLogIndex, createWallMs } from "@kvorum/base";
import { createVersionstamp, type Versionstamp } from "@kvorum/keyspace";
import type { Consistency, Delivery, Operation, Outcome } from "@kvorum/kv";
import { expect, test } from "vitest";
import {
  FORWARD_QUIET_MS_MAX,
  LONG_POLL_FORWARD_MS,
  LONG_POLL_RESERVE_MS,
  REDIRECTS_MAX,
  REQUEST_SWEEP_INTERVAL_MS,
  WATCHES_PARKED_MAX,
} from "../limits.ts";
import { elsewhere, leadingHarness, RouterHarness } from "../testing/router-harness.ts";

const TIMEOUT_MS = 5000;
const KEY = Uint8Array.of(7);
const VERSIONSTAMP = createVersionstamp({ epoch: createEpoch(0), index: createLogIndex(1), position: 0 });
const WRITTEN = { writtenKeys: [{ database: "", key: KEY, versionstamp: VERSIONSTAMP }] };
const TAKE: Operation = { kind: "queue", step: { kind: "take", messagesMax: 1 }, timeoutMs: TIMEOUT_MS };
const NOTHING_TAKEN = { kind: "queue", deliveries: [] } as const;

function watch(level: "eventual" | "strong", seen: readonly (Versionstamp | null)[] | null = [null]): Operation {
  const consistency: Consistency = { level };
  return { kind: "watch", keys: [KEY], seen, consistency, timeoutMs: TIMEOUT_MS };
}

function kindsOf(outcomes: readonly Outcome[]): readonly string[] {
  return outcomes.map((outcome) => (outcome.kind === "failed" ? outcome.code : outcome.kind));
}

function delivery({ now }: RouterHarness): Delivery {
  const parts = { epoch: 0, index: now } as unknown as Parameters<typeof createVersionstamp>[0];
  return { versionstamp: createVersionstamp({ ...parts, position: 0 }), position: 0, delivery: 1, payload: KEY };
}

test("watch: without known versionstamps it is answered at once", () => {
  const harness = new RouterHarness();
  const answer = harness.submit(watch("eventual", null));
  harness.iterate();
  expect(kindsOf(answer)).toEqual(["read"]);
});

test("watch: reads once, and again only when one of its keys was written", () => {
  const harness = new RouterHarness();
  const answer = harness.submit(watch("eventual"));
  harness.iterate();
  harness.changed({
    writtenKeys: [
      { database: "", key: Uint8Array.of(8), versionstamp: VERSIONSTAMP },
      { database: "other", key: KEY, versionstamp: VERSIONSTAMP },
    ],
  });
  harness.iterate();
  expect(harness.snapshots).toBe(1);
  harness.changed(WRITTEN);
  harness.iterate();
  expect([harness.snapshots, answer.length]).toEqual([2, 0]);
});

test("watch: on timeout it returns the current values, after a last read", () => {
  const harness = new RouterHarness();
  const answer = harness.submit(watch("eventual"));
  harness.iterate();
  harness.passMs(TIMEOUT_MS - LONG_POLL_RESERVE_MS - 1);
  harness.iterate();
  expect(answer).toEqual([]);
  harness.passMs(1);
  harness.iterate();
  expect(harness.router.wakeAtMs(true)).toBeLessThanOrEqual(harness.now);
  harness.iterate();
  expect([kindsOf(answer), harness.snapshots, harness.router.openCount]).toEqual([["read"], 2, 0]);
});

test("watch: a pending re-read schedules no iteration while reads are suspended", () => {
  const harness = new RouterHarness();
  harness.submit(watch("eventual"));
  harness.iterate();
  harness.changed(WRITTEN);
  expect(harness.router.wakeAtMs(true)).toBeLessThanOrEqual(harness.now);
  expect(harness.router.wakeAtMs(false)).toBeGreaterThan(harness.now);
});

test("watch: while only parked polls are open, no sweep runs until one times out", () => {
  const harness = new RouterHarness();
  harness.submit(watch("eventual"));
  harness.iterate();
  harness.passMs(REQUEST_SWEEP_INTERVAL_MS);
  harness.iterate();
  expect(harness.router.wakeAtMs(true)).toBe(1000 + TIMEOUT_MS - LONG_POLL_RESERVE_MS);
  harness.read({ level: "strong" });
  expect(harness.router.wakeAtMs(true)).toBe(addMs(harness.now, REQUEST_SWEEP_INTERVAL_MS));
});

test("watch: a strong watch waits at the leader, confirms each response, and moves to the next leader", () => {
  const harness = leadingHarness();
  const answer = harness.submit(watch("strong"));
  harness.confirm(10);
  harness.iterate();
  harness.changed(WRITTEN);
  harness.iterate();
  expect([harness.snapshots, answer.length]).toEqual([1, 0]);
  harness.confirm(10);
  harness.iterate();
  expect([harness.snapshots, answer.length]).toEqual([2, 0]);
  harness.view = { ...harness.view, isLeader: false, leader: elsewhere };
  // Otherwise the loop would not serve reads, and the parked watch would stay here.
  expect(harness.router.mayHaveReads).toBe(true);
  harness.iterate();
  expect(harness.forwarded).toEqual([`watch to ${elsewhere}`]);
});

test("watch: replacing the state wakes all watches; stopping ends them", () => {
  const harness = new RouterHarness();
  const answer = harness.submit(watch("eventual"));
  harness.iterate();
  harness.router.stateReplaced(createLogIndex(0));
  harness.iterate();
  expect(harness.snapshots).toBe(2);
  harness.router.failParked("shutting_down", "stopping");
  expect(kindsOf(answer)).toEqual(["shutting_down"]);
});

test("watch: one whose key has changed is answered at once", () => {
  const harness = new RouterHarness();
  const answer = harness.submit(watch("eventual", [VERSIONSTAMP]));
  harness.iterate();
  expect(kindsOf(answer)).toEqual(["read"]);
});

test("watch: at the limit of parked watches, even the first read of a new one is rejected", () => {
  const harness = new RouterHarness();
  const operation = watch("eventual");
  for (let i = 0; i < WATCHES_PARKED_MAX; i++) {
    harness.submit(operation);
    if (i % 1000 === 0) {
      harness.iterate();
    }
  }
  const answers = [harness.submit(watch("eventual", null)), harness.read({ level: "eventual" })];
  harness.iterate();
  expect(answers.flatMap(kindsOf)).toEqual(["resource_exhausted", "read"]);
});

test("watch: one that has ended does not read again", () => {
  const harness = new RouterHarness();
  harness.submit(watch("eventual"));
  harness.iterate();
  const read = harness.read({ level: "strong" });
  harness.router.failParked("shutting_down", "stopping");
  harness.changed(WRITTEN);
  harness.iterate();
  expect([harness.snapshots, read]).toEqual([1, []]);
});

test.for([
  [
    "a watch needs no sweep until its slice is overdue",
    watch("strong"),
    60_000,
    FORWARD_QUIET_MS_MAX + LONG_POLL_FORWARD_MS,
  ],
  ["or until its deadline", watch("strong"), 3000, 3000],
  ["a take needs every sweep, since its client may disconnect", TAKE, 60_000, REQUEST_SWEEP_INTERVAL_MS],
] as const)("forwarded: %s", ([, operation, timeoutMs, wakeInMs]) => {
  const harness = new RouterHarness();
  harness.submit({ ...operation, timeoutMs });
  harness.iterate();
  expect(harness.router.wakeAtMs(true)).toBe(harness.now + wakeInMs);
});

test("forwarded: a watch that is returned without a leader is retried at the next sweep", () => {
  const harness = new RouterHarness();
  harness.submit(watch("strong"));
  harness.iterate();
  const refusal = { kind: "failed", code: "not_leader", message: "", leader: null } as const;
  harness.router.forwardReturned(harness.lastRequestId, refusal, harness.view, harness.now);
  expect(harness.router.wakeAtMs(true)).toBe(harness.now + REQUEST_SWEEP_INTERVAL_MS);
});

test("forwarded: a take outlasts the end of its poll, since the leader may have leased messages to it", () => {
  const harness = new RouterHarness();
  const answer = harness.submit(TAKE);
  harness.passMs(TIMEOUT_MS - 1);
  harness.iterate();
  expect(answer).toEqual([]);
});

test("forwarded: an empty slice is followed by the next at once, and does not count as a redirect", () => {
  const harness = new RouterHarness();
  harness.submit(TAKE);
  for (let i = 0; i <= REDIRECTS_MAX; i++) {
    harness.router.forwardReturned(harness.lastRequestId, NOTHING_TAKEN, harness.view, harness.now);
  }
  expect(harness.forwarded).toHaveLength(REDIRECTS_MAX + 2);
});

test("take: the leader wakes when a message is due or its queue has changed, until the take has ended", () => {
  const harness = leadingHarness();
  const wakeInMs = () => harness.router.takesWakeAtMs(createWallMs(harness.now), harness.now) - harness.now;
  harness.submit(TAKE);
  harness.propose(createWallMs(harness.now + 300));
  expect(wakeInMs()).toBe(300);
  harness.changed({ queuesChanged: [""] });
  expect(wakeInMs()).toBe(0);
  harness.router.failParked("shutting_down", "stopping");
  expect(wakeInMs()).toBe(Number.POSITIVE_INFINITY);
});

test("take: waits at the leader until a message is due, then becomes a command", () => {
  const harness = leadingHarness();
  const answer = harness.submit(TAKE);
  expect(harness.propose(null)).toBe(0);
  harness.changed({ queuesChanged: [""] });
  expect(harness.propose(createWallMs(harness.now))).toBe(1);
  const deliveries = [delivery(harness)];
  harness.settle({ kind: "queue", deliveries });
  expect(answer).toEqual([{ kind: "queue", deliveries }]);
});

test("take: one that loses a race keeps waiting, and returns empty on timeout", () => {
  const harness = leadingHarness();
  const answer = harness.submit(TAKE);
  expect(harness.propose(createWallMs(harness.now))).toBe(1);
  harness.settle(NOTHING_TAKEN);
  expect([harness.propose(null), answer.length]).toEqual([0, 0]);
  harness.passMs(TIMEOUT_MS - LONG_POLL_RESERVE_MS);
  harness.iterate();
  expect(answer).toEqual([NOTHING_TAKEN]);
});

test("take: when the leader steps down it is forwarded to the next; one from another node is returned to that node", () => {
  const harness = leadingHarness();
  harness.submit(TAKE);
  const forwarded = harness.submit(TAKE, { fromPeer: true });
  expect(harness.propose(null)).toBe(0);
  harness.view = { ...harness.view, isLeader: false, leader: elsewhere };
  harness.propose(null);
  expect(harness.forwarded).toEqual([`queue to ${elsewhere}`]);
  expect(kindsOf(forwarded)).toEqual(["not_leader"]);
});

test("queue steps: a finish is proposed at once, and a drop returns done", () => {
  const harness = leadingHarness();
  const finish = harness.submit({ kind: "queue", step: { kind: "finish", deliveries: [] }, timeoutMs: TIMEOUT_MS });
  const drop = harness.submit({ kind: "drop_database", database: "orders", timeoutMs: TIMEOUT_MS });
  expect(harness.propose(null)).toBe(2);
  harness.settle(NOTHING_TAKEN, { kind: "done" });
  expect([finish, drop].map(kindsOf)).toEqual([["queue"], ["database_dropped"]]);
});

test("queue steps: without a response, a finish has an unknown outcome and a take has no effect", () => {
  const harness = new RouterHarness();
  const finish = harness.submit({ kind: "queue", step: { kind: "finish", deliveries: [] }, timeoutMs: TIMEOUT_MS });
  const take = harness.submit(TAKE);
  harness.passMs(TIMEOUT_MS);
  harness.iterate();
  expect([finish, take].map(kindsOf)).toEqual([["outcome_unknown"], ["deadline_exceeded"]]);
});

test("commit: a mutation incompatible with the current value is an invalid argument, with its message", () => {
  const harness = leadingHarness();
  const write = { commitId: null, checks: [], mutations: [] };
  const answer = harness.submit({ kind: "commit", write, timeoutMs: TIMEOUT_MS });
  expect(harness.propose(null)).toBe(1);
  harness.settle({ kind: "invalid", message: "Cannot sum KvU64 with Number" });
  expect(answer).toMatchObject([{ code: "invalid_argument", message: "Cannot sum KvU64 with Number" }]);
});
