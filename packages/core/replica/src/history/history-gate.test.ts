import { createEpoch, createInstantMs, createLogIndex, parseDatacenterId } from "@kvorum/base";
import type { StateReader } from "@kvorum/kv";
import { isSameHistory } from "@kvorum/kv";
import { expect, test } from "vitest";
import { OTHER_HISTORY_SHOWN_MS } from "../limits.ts";
import type { LogStore } from "../ports/log-store.ts";
import type { PeerMessage } from "../ports/peer-transport.ts";
import { createHistory, type History } from "./history.ts";
import { HistoryGate } from "./history-gate.ts";

const SELF = parseDatacenterId("self");
const NEAR = parseDatacenterId("near");
const FAR = parseDatacenterId("far");
const OWN = createHistory("00000000000a", "committed");
const OTHER = { ...createHistory("00000000000b", "committed"), lastIndex: 9, lastCommitAtMs: 5, sizeBytes: 4096 };
const HEARTBEAT = { kind: "heartbeat" } as PeerMessage;
const ANSWER = { kind: "epoch_refused" } as PeerMessage;
const APPEND = { kind: "raft", message: { kind: "append" } } as PeerMessage;

/** A node whose state is empty at every start, as after a power failure. */
function createNode() {
  const node = { nowMs: 0, log: { lastIndex: 0, hardState: { term: 0 }, lineage: { epoch: 0, promised: null } } };
  const state = {
    read: <T>(work: (reader: StateReader) => T) => work({ get: () => undefined, range: () => [] }),
    usage: { sizeBytes: 0, inUseBytes: 0 },
  };
  const history = {
    saved: null as Uint8Array | null,
    save: async (record: Uint8Array) => {
      history.saved = record;
    },
  };
  const stores = { state, history, log: node.log as unknown as LogStore };
  const clock = { now: () => createInstantMs(node.nowMs) };
  return Object.assign(node, {
    start: () => new HistoryGate({ self: SELF, members: [SELF, NEAR, FAR], stores, clock, randomId: 1 }),
  });
}

function bootstrap(unheard = [FAR]) {
  const node = createNode();
  const gate = node.start();
  gate.blankStartEnded(unheard);
  node.log.lastIndex = 1;
  const lineage = [{ epoch: createEpoch(0), startIndex: createLogIndex(1) }];
  const cluster = {
    lineage,
    configuration: null,
    version: 3,
    startedAtMs: null,
    origin: { id: OWN.id, ancestors: [] },
  };
  gate.learn({ cluster, appliedIndex: 1, base: { leaderTimeMs: 0 } }, createInstantMs(0));
  return { node, gate };
}

test("history gate: an established cluster ignores another history, and reports it for a while", () => {
  const { node, gate } = bootstrap([]);
  expect([gate.admits(FAR, OTHER, HEARTBEAT), gate.admits(FAR, OWN, HEARTBEAT), gate.stoppedBy]).toEqual([
    false,
    true,
    null,
  ]);
  expect(gate.status?.others).toEqual([
    { datacenter: FAR, id: OTHER.id, lastIndex: 9, lastCommitAtMs: 5, sizeBytes: 4096 },
  ]);
  node.nowMs = OTHER_HISTORY_SHOWN_MS;
  expect(gate.status?.others).toEqual([]);
});

test("history gate: a provisional cluster stops for the history of a member that it has not heard from, also across restarts", () => {
  const { node } = bootstrap();
  node.start().admits(FAR, OTHER, HEARTBEAT);
  expect(node.start().stoppedBy).toMatchObject({ datacenter: FAR, id: OTHER.id });
});

test.for<[string, typeof FAR, History]>([
  ["a member that it has heard from", NEAR, OTHER],
  ["a restore of its own backup", FAR, { ...OTHER, rootId: OWN.id }],
  ["a cluster that is provisional towards it", FAR, { ...OTHER, unconfirmed: [SELF] }],
  ["a cluster that has stopped", FAR, { ...OTHER, stoppedBy: { ...OWN, datacenter: NEAR } }],
  ["a node without data", FAR, { ...OTHER, stage: "joined" }],
])("history gate: a provisional cluster does not stop for %s", ([, from, theirs]) => {
  const { gate } = bootstrap();
  expect([gate.admits(from, theirs, HEARTBEAT), gate.stoppedBy]).toEqual([false, null]);
});

test.for([FAR, NEAR])("history gate: a member is confirmed permanently by a message from %s", (from) => {
  const { node, gate } = bootstrap();
  gate.admits(from, { ...OWN, unconfirmed: from === FAR ? [FAR] : [] }, HEARTBEAT);
  const restarted = node.start();
  restarted.admits(FAR, OTHER, HEARTBEAT);
  expect([restarted.status?.unconfirmed, restarted.stoppedBy]).toEqual([[], null]);
});

test("history gate: a stopped node stops its peers, unless they have heard from that member", () => {
  const stopped = { ...OWN, unconfirmed: [FAR], stoppedBy: { ...OTHER, datacenter: FAR } };
  const gates = [bootstrap().gate, bootstrap([]).gate];
  for (const gate of gates) {
    gate.admits(NEAR, stopped, HEARTBEAT);
  }
  expect(gates.map(({ stoppedBy }) => stoppedBy?.id)).toEqual([OTHER.id, undefined]);
});

test("history gate: an empty node joins the history that answers its query, not one that calls it", () => {
  const gate = createNode().start();
  expect([gate.admits(NEAR, OTHER, HEARTBEAT), gate.id]).toEqual([false, null]);
  expect([gate.admits(NEAR, OWN, ANSWER), gate.admits(FAR, OTHER, ANSWER), gate.id]).toEqual([true, false, OWN.id]);
});

test("history gate: only a leader with this history's first entry may append", () => {
  const { gate } = bootstrap([]);
  const senders = [
    null,
    createHistory(OTHER.id, "proposed"),
    createHistory(OWN.id, "joined"),
    createHistory(OWN.id, "proposed"),
  ];
  expect(senders.map((theirs) => gate.admits(NEAR, theirs, APPEND))).toEqual([false, false, false, true]);
  expect(senders.map((theirs) => gate.admits(NEAR, theirs, ANSWER))).toEqual([true, true, true, true]);
});

test.for([
  ["1000-0", "0-0", true],
  ["1000-0", "2000-0", false],
  ["1000-0", "1000-255", false],
  ["2000-255", "0000000000ff", true],
  ["0-0", "0000000000ff", false],
] as const)("history ids: of earlier releases, %s and %s are the same: %s", ([one, other, isSame]) => {
  expect([isSameHistory(one, other), isSameHistory(other, one)]).toEqual([isSame, isSame]);
});
