import {
  addMs,
  createEpoch,
  createInstantMs,
  createLogIndex,
  parseClientId,
  parseDatacenterId,
  parseRegion,
} from "@kvorum/base";
import { createVersionstamp } from "@kvorum/keyspace";
import type { Operation, Outcome } from "@kvorum/kv";
import { expect, test } from "vitest";
import { FORWARD_QUIET_MS_MAX, LONG_POLL_FORWARD_MS, LONG_POLL_RESERVE_MS } from "../limits.ts";
import type { PeerMessage } from "../ports/peer-transport.ts";
import { Forwarder } from "./forwarder.ts";
import { Request } from "./request.ts";

const leader = parseDatacenterId("us-east4-a");
const successor = parseDatacenterId("us-east4-b");
const startMs = createInstantMs(1000);
const CLIENT = parseClientId("0123456789abcdef0123456789abcdef");
const read: Operation = { kind: "read", ranges: [], consistency: { level: "strong" }, timeoutMs: 5000 };
const anonymousCommit: Operation = {
  kind: "commit",
  write: { commitId: null, checks: [], mutations: [] },
  timeoutMs: 5000,
};

/** The first request of a process that started at startMs. */
const FIRST_ID = startMs * 1000;

function forwarderWithSent() {
  const sent: { readonly to: string; readonly message: PeerMessage }[] = [];
  const forwarder = new Forwarder(
    {
      send: (to, message) => void sent.push({ to, message }),
      onMessage: () => undefined,
    },
    startMs,
    (peer) => (peer === leader ? 8 : 9),
  );
  const outcomes: Outcome[] = [];
  const request = (operation: Operation): Request =>
    new Request({
      operation,
      clientRegion: parseRegion("asia-southeast1"),
      deadlineAtMs: addMs(startMs, operation.timeoutMs),
      fromPeer: false,
      onOutcome: (outcome) => outcomes.push(outcome),
    });
  return { forwarder, sent, outcomes, request };
}

test("Forwarder: forwards the remaining timeout, and returns the response", () => {
  const { forwarder, sent, outcomes, request } = forwarderWithSent();
  forwarder.send(request(read), leader, addMs(startMs, 2000));
  expect(sent).toMatchObject([{ to: leader, message: { kind: "forward_request", operation: { timeoutMs: 3000 } } }]);
  const answer: Outcome = { kind: "failed", code: "resource_exhausted", message: "busy", leader: null };
  forwarder.returned(FIRST_ID, answer, startMs);
  forwarder.returned(FIRST_ID, answer, startMs);
  expect(outcomes).toEqual([answer]);
});

test("Forwarder: a receiver that is not the leader returns the request with a leader hint", () => {
  const { forwarder, outcomes, request } = forwarderWithSent();
  const forwarded = request(read);
  forwarder.send(forwarded, leader, startMs);
  const back = forwarder.returned(
    FIRST_ID,
    { kind: "failed", code: "not_leader", message: "", leader: successor },
    startMs,
  );
  expect(back).toEqual({ request: forwarded, leader: successor });
  expect(outcomes).toEqual([]);
});

test("Forwarder: a silent leader gets an inquiry, and a resend only if it lacks the request", () => {
  const { forwarder, sent, request } = forwarderWithSent();
  const forwarded = request(read);
  forwarder.send(forwarded, leader, startMs);
  for (const passedMs of [FORWARD_QUIET_MS_MAX - 1, FORWARD_QUIET_MS_MAX, FORWARD_QUIET_MS_MAX + 1]) {
    expect(forwarder.takeRetries(leader, addMs(startMs, passedMs))).toEqual([]);
  }
  expect(sent.slice(1)).toEqual([{ to: leader, message: { kind: "forward_inquiry", requestId: FIRST_ID } }]);
  expect(forwarder.missing(FIRST_ID)).toBe(forwarded);
  expect(forwarder.missing(FIRST_ID)).toBeUndefined();
});

test("Forwarder: an idempotent operation is retried when the leader changes or a guessed leader is silent", () => {
  const { forwarder, request } = forwarderWithSent();
  const forwarded = request(read);
  forwarder.send(forwarded, leader, startMs);
  expect(forwarder.takeRetries(successor, startMs)).toEqual([forwarded]);
  forwarder.send(forwarded, successor, startMs);
  expect(forwarder.takeRetries(null, addMs(startMs, FORWARD_QUIET_MS_MAX - 1))).toEqual([]);
  expect(forwarder.takeRetries(null, addMs(startMs, FORWARD_QUIET_MS_MAX))).toEqual([forwarded]);
});

test("Forwarder: a commit without an id is never sent twice; when its leader is gone its outcome is unknown", () => {
  const { forwarder, sent, outcomes, request } = forwarderWithSent();
  forwarder.send(request(anonymousCommit), leader, startMs);
  expect(forwarder.takeRetries(leader, addMs(startMs, 2 * FORWARD_QUIET_MS_MAX))).toEqual([]);
  expect(forwarder.takeRetries(successor, addMs(startMs, 2 * FORWARD_QUIET_MS_MAX))).toEqual([]);
  expect(outcomes).toMatchObject([{ kind: "failed", code: "outcome_unknown" }]);
  expect(sent).toHaveLength(1);
});

test("Forwarder: a restarted process uses different request ids", () => {
  const idAt = (atMs: number): unknown => {
    const { sent, request } = forwarderWithSent();
    const later = new Forwarder(
      { send: (to, message) => void sent.push({ to, message }), onMessage: () => undefined },
      createInstantMs(atMs),
      () => 9,
    );
    later.send(request(read), leader, startMs);
    const [first] = sent;
    return first?.message.kind === "forward_request" ? first.message.requestId : undefined;
  };
  expect(idAt(2000)).not.toBe(idAt(1000));
});

test("Forwarder: a long poll is forwarded in slices, and returns for the next slice while nothing changes", () => {
  const { forwarder, sent, outcomes, request } = forwarderWithSent();
  const timeoutMs = 3 * LONG_POLL_FORWARD_MS;
  const take = request({ kind: "queue", step: { kind: "take", messagesMax: 1 }, timeoutMs });
  forwarder.send(take, leader, startMs);
  expect(sent).toMatchObject([{ message: { operation: { timeoutMs: LONG_POLL_FORWARD_MS } } }]);
  expect(forwarder.takeRetries(leader, addMs(startMs, LONG_POLL_FORWARD_MS))).toEqual([]);
  const nothing: Outcome = { kind: "queue", deliveries: [] };
  expect(forwarder.returned(FIRST_ID, nothing, addMs(startMs, 5000))).toEqual({ request: take, leader });
  expect(outcomes).toEqual([]);
  forwarder.send(take, leader, addMs(startMs, 5000));
  forwarder.returned(FIRST_ID + 1, nothing, addMs(startMs, timeoutMs - LONG_POLL_RESERVE_MS));
  expect(outcomes).toEqual([nothing]);
});

test("Forwarder: after an unanswered commit is retried, a rejection leaves its outcome unknown", () => {
  const { forwarder, outcomes, request } = forwarderWithSent();
  const commit: Operation = {
    kind: "commit",
    write: { commitId: { clientId: CLIENT, sequence: 1, finishedBelow: 1 }, checks: [], mutations: [] },
    timeoutMs: 5000,
  };
  const forwarded = request(commit);
  forwarder.send(forwarded, leader, startMs);
  expect(forwarder.takeRetries(successor, startMs)).toEqual([forwarded]);
  forwarder.send(forwarded, successor, startMs);
  forwarder.returned(
    FIRST_ID + 1,
    { kind: "failed", code: "region_fenced", message: "no lease", leader: null },
    startMs,
  );
  expect(outcomes).toMatchObject([{ kind: "failed", code: "outcome_unknown" }]);
});

test("Forwarder: marks its own resend of a commit, but not for a peer that cannot decode the mark", () => {
  const { forwarder, sent, request } = forwarderWithSent();
  const write = { commitId: { clientId: CLIENT, sequence: 1, finishedBelow: 1 }, checks: [], mutations: [] };
  const commit = request({ kind: "commit", write, timeoutMs: 5000 });
  commit.acceptedAfter = { epoch: createEpoch(0), index: createLogIndex(7) };
  forwarder.send(commit, successor, startMs);
  forwarder.missing(FIRST_ID);
  forwarder.send(commit, successor, startMs);
  forwarder.send(commit, leader, startMs);
  const marks = sent.map(({ message }) => "operation" in message && Reflect.get(message.operation, "firstSentAfter"));
  expect(marks).toEqual([undefined, createVersionstamp({ ...commit.acceptedAfter, position: 0 }), undefined]);
});
