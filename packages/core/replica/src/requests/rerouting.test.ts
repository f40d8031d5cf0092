// Tests what a Router does with open operations when the leader is unknown, changes, or does not respond.
import { createLogIndex, createTerm, createWallMs, type DatacenterId, parseDatacenterId } from "@kvorum/base";
import { createVersionstamp } from "@kvorum/keyspace";
import type { Operation, Outcome } from "@kvorum/kv";
import { expect, test } from "vitest";
import { REQUEST_SWEEP_INTERVAL_MS, REQUESTS_OPEN_BYTES_MAX } from "../limits.ts";
import { commit, elsewhere, here, leadingHarness, RouterHarness, told } from "../testing/router-harness.ts";
import type { LeaderView } from "./router.ts";

const third = parseDatacenterId("us-east4-c");
const READ: Operation = { kind: "read", ranges: [], consistency: { level: "strong" }, timeoutMs: 5000 };
const NOT_LEADER = { ok: false, reason: "not_leader", leader: elsewhere } as const;

function harnessWith(view: Partial<LeaderView>): RouterHarness {
  const harness = new RouterHarness();
  harness.view = { ...harness.view, ...view };
  return harness;
}

function stepDown(harness: RouterHarness): void {
  harness.view = { ...harness.view, isLeader: false, leader: elsewhere };
}

function sweepAfter(harness: RouterHarness, durationMs: number): void {
  harness.passMs(durationMs);
  harness.iterate();
}

function redirect(harness: RouterHarness, leader: DatacenterId | null): void {
  const outcome: Outcome = { kind: "failed", code: "not_leader", message: "", leader };
  harness.router.forwardReturned(harness.lastRequestId, outcome, harness.view, harness.now);
}

const targetsOf = ({ sent }: RouterHarness) => sent.map(({ to }) => to);

test.for([
  ["the leader, before any guess", { guesses: [third] }, [elsewhere, elsewhere, elsewhere]],
  [
    "each guess in rotation, without a leader",
    { leader: null, guesses: [third, elsewhere] },
    [third, elsewhere, third],
  ],
  ["no guess that is this node", { leader: null, guesses: [here] }, []],
  ["no node, without a leader or a guess", { leader: null }, []],
] as const)("forward: operations go to %s", ([, view, targets]) => {
  const harness = harnessWith(view);
  for (const operation of [READ, commit(), { kind: "list_databases", timeoutMs: 5000 } as const]) {
    harness.submit(operation);
  }
  expect(targetsOf(harness)).toEqual(targets);
});

test.for([null, third])(
  "forward: a read that was left at %s moves to a new leader without waiting for a sweep",
  (leader) => {
    const harness = harnessWith({ leader });
    harness.submit(READ);
    harness.iterate();
    harness.view = { ...harness.view, leader: elsewhere };
    harness.iterate();
    expect(targetsOf(harness).at(-1)).toBe(elsewhere);
    sweepAfter(harness, REQUEST_SWEEP_INTERVAL_MS);
    expect(targetsOf(harness)).toEqual(leader === null ? [elsewhere] : [third, elsewhere]);
  },
);

test("forward: a leader hint is followed at once", () => {
  const harness = new RouterHarness();
  harness.submit(READ);
  redirect(harness, third);
  expect(targetsOf(harness)).toEqual([elsewhere, third]);
});

test.for([null, here])("forward: after the hint %s, the operation waits for the next sweep", (leader) => {
  const harness = new RouterHarness();
  harness.submit(READ);
  harness.iterate();
  redirect(harness, leader);
  sweepAfter(harness, REQUEST_SWEEP_INTERVAL_MS - 1);
  expect(targetsOf(harness)).toEqual([elsewhere]);
  sweepAfter(harness, 1);
  expect(targetsOf(harness)).toEqual([elsewhere, elsewhere]);
});

test("forward: an operation that the leader lacks is retried once, and gets the leader's response", () => {
  const harness = new RouterHarness();
  const answer = harness.submit(READ);
  const { router, view, now, lastRequestId } = harness;
  router.forwardMissing(lastRequestId, view, now);
  router.forwardMissing(lastRequestId, view, now);
  router.forwardReturned(harness.lastRequestId, { kind: "databases", databases: [] }, view, now);
  expect([targetsOf(harness), told(answer)]).toEqual([[elsewhere, elsewhere], ["databases"]]);
});

test.for([
  ["a forwarded commit", commit(), {}, "outcome_unknown", elsewhere, [here, elsewhere]],
  ["a forwarded read", READ, {}, "deadline_exceeded", elsewhere, [here, elsewhere]],
  ["a forwarded read, where the lease is not held", READ, { mayServe: false }, "deadline_exceeded", elsewhere, []],
  ["a commit without a leader", commit(), { leader: null }, "no_leader", null, [here]],
  ["a commit that was never proposed", commit(), { isLeader: true, leader: here }, "deadline_exceeded", here, [here]],
] as const)("timeout: %s", ([, operation, view, code, leader, datacenters]) => {
  const harness = harnessWith(view);
  const answer = harness.submit(operation);
  sweepAfter(harness, 5000);
  expect(answer).toMatchObject([{ code, leader }]);
  for (const datum of ["5000 ms", ...datacenters]) {
    expect(answer).toMatchObject([{ message: expect.stringContaining(datum) }]);
  }
});

test("leader: lists the databases after it has confirmed its leadership", () => {
  const harness = leadingHarness();
  const answer = harness.submit({ kind: "list_databases", timeoutMs: 5000 });
  harness.iterate();
  expect(answer).toEqual([]);
  harness.confirm(10);
  harness.iterate();
  expect(told(answer)).toEqual(["databases"]);
});

const APPLIED = {
  index: createLogIndex(11),
  term: createTerm(1),
  results: [
    { kind: "committed", versionstamp: createVersionstamp({ ...new RouterHarness().context.position, position: 0 }) },
  ],
  datacentersDurable: 2,
} as const;
const OVERWRITTEN = { ...APPLIED, term: createTerm(2) };

type Event = (harness: RouterHarness) => unknown;

test.for<[string, Operation, Event]>([
  ["a commit that waits", commit(), ({ router, view, now }) => router.rerouteProposals(view, now)],
  ["a commit that Raft rejects", commit(), ({ router, view, now }) => router.propose(() => NOT_LEADER, view, now)],
  ["a read that Raft rejects", READ, ({ router, view, now }) => router.confirmReads(() => NOT_LEADER, view, now)],
  [
    "a read whose round is abandoned",
    READ,
    ({ router, view, now }) => {
      router.confirmReads(() => ({ ok: true, readSequence: 1 }), view, now);
      router.readsConfirmed([], [1], view, now);
    },
  ],
])("former leader: forwards %s", ([, operation, event]) => {
  const harness = leadingHarness();
  harness.submit(operation);
  stepDown(harness);
  event(harness);
  expect(targetsOf(harness)).toEqual([elsewhere]);
});

test("former leader: does not forward a commit that has timed out", () => {
  const harness = leadingHarness();
  harness.submit(commit());
  sweepAfter(harness, 5000);
  stepDown(harness);
  harness.propose(null);
  expect(harness.sent).toEqual([]);
});

test.for<[string, Event, string]>([
  ["its entry is applied", ({ router, view, now }) => expect(router.settle(APPLIED, view, now)).toBe(1), "committed"],
  ["its entry is overwritten", ({ router, view, now }) => router.settle(OVERWRITTEN, view, now), "forwarded"],
  [
    "it may not be acknowledged",
    ({ router, view, now }) => router.settleAsUnknown(APPLIED, view, now),
    "outcome_unknown",
  ],
  ["a snapshot replaces its entry", ({ router }) => router.stateReplaced(APPLIED.index), "outcome_unknown"],
  ["proposals are abandoned", ({ router }) => router.abandonProposals("why"), "outcome_unknown"],
])("former leader: a proposed commit, when %s", ([, event, result]) => {
  const harness = leadingHarness();
  const answer = harness.submit(commit());
  expect([harness.router.waiting.length, harness.propose(null)]).toEqual([1, 1]);
  expect(harness.router.proposedBytes).toBeGreaterThan(0);
  stepDown(harness);
  event(harness);
  expect([...told(answer), ...harness.sent.map(() => "forwarded")]).toEqual([result]);
  expect(harness.router.proposedBytes).toBe(0);
});

test("stop: every open operation fails, and only a change that was dispatched has an unknown outcome", () => {
  const harness = leadingHarness();
  const take: Operation = { kind: "queue", step: { kind: "take", messagesMax: 1 }, timeoutMs: 5000 };
  const proposed = [harness.submit(commit()), harness.submit(take)];
  harness.propose(createWallMs(0));
  const waiting = [harness.submit(commit()), harness.submit(READ)];
  harness.router.failAll("shutting_down", "stopping");
  expect(proposed.flatMap(told)).toEqual(["outcome_unknown", "shutting_down"]);
  expect(waiting.flatMap(told)).toEqual(["shutting_down", "shutting_down"]);
});

test("full disk: a waiting commit that adds data is rejected", () => {
  const harness = leadingHarness();
  const answer = harness.submit(commit());
  harness.router.refuseGrowth([here]);
  expect(told(answer)).toEqual(["disk_full"]);
});

test("overload: commits may fill the limit in bytes exactly, and free it when they end", () => {
  const harness = harnessWith({ leader: null });
  const sized = (length: number) => ({ ...commit(), command: { length } }) as Operation;
  for (let round = 0; round < 2; round++) {
    const answers = [sized(REQUESTS_OPEN_BYTES_MAX), sized(1), READ].map((operation) => harness.submit(operation));
    expect(answers.map(told)).toEqual([[], ["resource_exhausted"], []]);
    sweepAfter(harness, 5000);
  }
});

test("wake-up: at once for a new read, at the next sweep for a waiting one, and never without any", () => {
  const harness = leadingHarness();
  const { router } = harness;
  expect([router.wakeAtMs(true), router.mayHaveReads]).toEqual([undefined, false]);
  harness.iterate();
  harness.submit(READ);
  expect([router.wakeAtMs(true), router.mayHaveReads]).toEqual([harness.now, true]);
  harness.confirm(11);
  expect(router.wakeAtMs(true)).toBe(harness.now + REQUEST_SWEEP_INTERVAL_MS);
  sweepAfter(harness, 5000);
  // The read has expired, but is still queued.
  expect([router.wakeAtMs(true), router.mayHaveReads]).toEqual([undefined, true]);
  harness.iterate();
  expect(router.mayHaveReads).toBe(false);
});
