import { createEpoch, createInstantMs, createLogIndex, parseDatacenterId } from "@kvorum/base";
import type { HistoryOrigin, StateReader } from "@kvorum/kv";
import { encodeOrigin, isSameHistory } from "@kvorum/kv";
import { encodeConfiguration } from "@kvorum/raft";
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
  expect(node.start().status?.others).toMatchObject([{ id: OTHER.id }]);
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

/** Applies an entry of this history, with these members. */
function apply(
  gate: HistoryGate,
  {
    epoch = 1,
    index = 10,
    members = [SELF, NEAR],
    origin = { id: OWN.id, ancestors: [] } as HistoryOrigin | null,
  } = {},
) {
  const cluster = {
    lineage: [{ epoch: createEpoch(epoch), startIndex: createLogIndex(1) }],
    configuration: encodeConfiguration({ voters: members, outgoing: [], learners: [] }),
    version: 3,
    startedAtMs: null,
    origin,
  };
  gate.learn({ cluster, appliedIndex: index, base: { leaderTimeMs: 1 } }, createInstantMs(0));
}

/** A node at index 10 of epoch 1. */
function startMember() {
  const { node, gate } = bootstrap([]);
  apply(gate);
  return { node, gate };
}

const WITH_SELF = { ...OWN, epoch: 1, lastIndex: 12, members: [SELF, NEAR] };
const WITHOUT_SELF = { ...WITH_SELF, members: [NEAR] };

test.for<[string, History, boolean]>([
  ["lists this node", WITH_SELF, false],
  ["omits this node at a later index", WITHOUT_SELF, true],
  ["omits it at the same index", { ...WITHOUT_SELF, lastIndex: 10 }, true],
  ["omits it in a later epoch, with a shorter log", { ...WITHOUT_SELF, epoch: 2, lastIndex: 5 }, true],
  ["omits it at an earlier index", { ...WITHOUT_SELF, lastIndex: 9 }, false],
  ["omits it in an earlier epoch, with a longer log", { ...WITHOUT_SELF, epoch: 0 }, false],
  ["does not know the members", { ...WITH_SELF, members: [] }, false],
  ["was itself removed in a later epoch", { ...WITH_SELF, removal: { datacenter: FAR, epoch: 2, index: 12 } }, true],
  ["was itself removed in this epoch", { ...WITH_SELF, removal: { datacenter: FAR, epoch: 1, index: 12 } }, false],
])("history gate: removal by a peer that %s", ([, theirs, isRemoved]) => {
  const { node, gate } = startMember();
  gate.admits(NEAR, theirs, HEARTBEAT);
  expect(gate.removal !== null).toBe(isRemoved);
  expect(node.start().removal).toEqual(gate.removal);
});

test.for<[string, History, boolean]>([
  ["is in this epoch", WITH_SELF, false],
  ["is in a later epoch", { ...WITH_SELF, epoch: 2 }, true],
  ["omits this node", WITHOUT_SELF, true],
  ["has another history", { ...WITHOUT_SELF, id: OTHER.id, epoch: 2 }, false],
])("history gate: removal by a peer that refuses the connection and %s", ([, theirs, isRemoved]) => {
  const { gate } = startMember();
  gate.meetRefuser(NEAR, theirs);
  expect(gate.removal !== null).toBe(isRemoved);
});

test("history gate: only a report of a later epoch replaces a removal", () => {
  const { gate } = startMember();
  const indexes = [{}, { lastIndex: 20 }, { epoch: 2, lastIndex: 30 }].map((position) => {
    gate.admits(NEAR, { ...WITHOUT_SELF, ...position }, HEARTBEAT);
    return gate.removal?.index;
  });
  expect(indexes).toEqual([12, 12, 30]);
});

test("history gate: a removed node serves again once its own log has passed the removal and lists it", () => {
  const { node, gate } = startMember();
  gate.admits(NEAR, WITHOUT_SELF, HEARTBEAT);
  const removals = [{ index: 11 }, { index: 12, members: [NEAR] }, { index: 13 }].map((entry) => {
    apply(gate, entry);
    return gate.removal !== null;
  });
  expect([removals, node.start().removal]).toEqual([[true, true, false], null]);
});

test("history gate: a node that has applied nothing may be about to be added, and is not removed", () => {
  const gate = createNode().start();
  gate.meetRefuser(NEAR, WITHOUT_SELF);
  gate.admits(NEAR, WITHOUT_SELF, ANSWER);
  gate.admits(NEAR, WITHOUT_SELF, HEARTBEAT);
  expect([gate.id, gate.removal]).toEqual([OWN.id, null]);
});

test("history gate: peers are told of a change of the members at once", () => {
  const { gate } = startMember();
  gate.reports.update(0, 0, createInstantMs(0));
  expect(gate.own).toMatchObject({ members: [SELF, NEAR], report: { regionLeaseMs: 0 } });
  apply(gate, { index: 11, members: [SELF] });
  expect(gate.own?.members).toEqual([SELF]);
  gate.reports.update(0, 1500, createInstantMs(0));
  expect(gate.own?.report?.regionLeaseMs).toBe(1500);
});

test("history gate: an empty node does not join a stopped history, but answers its pings and queries", () => {
  const gate = createNode().start();
  const stopped = { ...OTHER, stoppedBy: { ...OWN, datacenter: FAR } };
  const admitted = ["epoch_refused", "ping", "pong", "epoch_claim"].filter((kind) =>
    gate.admits(NEAR, stopped, { kind } as PeerMessage),
  );
  expect([admitted, gate.id]).toEqual([["ping", "pong", "epoch_claim"], null]);
});

test("history gate: an empty node joins a peer without entries only by the answer to a claim", () => {
  const gate = createNode().start();
  const joined = createHistory(OWN.id, "joined");
  gate.admits(NEAR, joined, ANSWER);
  gate.blankStartEnded([]);
  gate.admits(NEAR, joined, HEARTBEAT);
  gate.admits(NEAR, createHistory(OTHER.id, "proposed"), ANSWER);
  expect(gate.id).toBeNull();
  gate.admits(NEAR, joined, ANSWER);
  expect(gate.id).toBe(OWN.id);
});

test("history gate: a peer with another first entry ships nothing, but may yet join", () => {
  const { gate } = bootstrap([]);
  const proposed = createHistory(OTHER.id, "proposed");
  expect(gate.admits(NEAR, proposed, { kind: "ship_entries" } as PeerMessage)).toBe(false);
  expect([null, OWN, proposed, OTHER].filter((theirs) => gate.isOther(theirs))).toEqual([OTHER]);
});

test("history gate: a peer without entries confirms no other member", () => {
  const { gate } = bootstrap();
  gate.admits(NEAR, createHistory(OWN.id, "joined"), HEARTBEAT);
  expect(gate.status?.unconfirmed).toEqual([FAR]);
});

test("history gate: a second process under a peer's name is refused, although it has this history", () => {
  const { gate } = startMember();
  const report = { datacenter: NEAR, sequence: 1, regionLeaseMs: 0, reached: [], duplicates: [], commit: null };
  const from = (processId: number) => ({ ...OWN, report: { ...report, processId } });
  gate.admits(NEAR, from(3), HEARTBEAT);
  gate.admits(NEAR, from(2), { kind: "pong", pingId: gate.reports.nextPingId() } as PeerMessage);
  expect([2, 3].map((id) => gate.admits(NEAR, from(id), HEARTBEAT))).toEqual([true, false]);
});

test.for([
  ["a new cluster", { id: OWN.id, ancestors: [] }, [NEAR, FAR]],
  ["a restore", { id: OWN.id, ancestors: [{ history: OTHER.id }] }, []],
  ["the data of a release without origins", null, []],
] as const)("history gate: the members towards which %s is provisional", ([, origin, expected]) => {
  const gate = createNode().start();
  apply(gate, { origin: origin as HistoryOrigin | null });
  expect(gate.status?.unconfirmed).toEqual(expected);
});

test.for<[string, "meetRefuser" | "meetUnconnected", Partial<History>, boolean]>([
  ["a member without an address here", "meetUnconnected", {}, true],
  ["a caller that its own log does not list", "meetUnconnected", { members: [SELF] }, false],
  ["a caller that was removed", "meetUnconnected", { removal: { datacenter: FAR, epoch: 1, index: 20 } }, false],
  ["whichever node refuses a connection to a peer's address", "meetRefuser", { members: [SELF] }, true],
])("history gate: whether the report of %s counts", ([, meet, theirs, isCounted]) => {
  const { gate } = startMember();
  const commit = { epoch: 1, term: 1, index: 12, checksum: null };
  const report = { datacenter: NEAR, processId: 2, sequence: 1, regionLeaseMs: 0, reached: [], duplicates: [], commit };
  gate[meet](NEAR, { ...WITH_SELF, ...theirs, report });
  expect(Number.isFinite(gate.reports.heardAtMs(NEAR))).toBe(isCounted);
});

test("history gate: the id of an unapplied first entry is proposed, and a joined one is kept for a new epoch", () => {
  const node = createNode();
  const gate = node.start();
  const learn = () => gate.learn({ appliedIndex: 0 } as never, createInstantMs(0));
  Object.assign(node.log, { base: { index: 0 }, entryAt: () => ({ index: 1, kind: "noop", payload: gate.newOrigin }) });
  learn();
  expect([gate.own, gate.joinedOrigin]).toEqual([null, undefined]);
  node.log.lastIndex = 1;
  learn();
  expect([gate.own, gate.id]).toMatchObject([{ stage: "proposed", id: "000000000001" }, null]);
  gate.admits(NEAR, OWN, ANSWER);
  expect(gate.joinedOrigin).toEqual(encodeOrigin({ id: OWN.id, ancestors: [] }));
});
