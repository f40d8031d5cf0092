import { createEpoch, createLogIndex, createWallMs, parseDatacenterId } from "@kvorum/base";
import type { StateReader } from "@kvorum/kv";
import { expect, test } from "vitest";
import type { LogStore } from "../ports/log-store.ts";
import { type History, HistoryGate } from "./history-gate.ts";

const PEER = parseDatacenterId("peer");
const ORIGINAL: History = { id: 0, startedAtMs: 1_000, isLive: true };
const RESTORED: History = { id: 900, startedAtMs: 2_000, isLive: true };

function emptyNode() {
  const log = { lastIndex: 0, lineage: { epoch: 0, promised: null } };
  const state = { read: <T>(work: (reader: StateReader) => T) => work({ get: () => undefined, range: () => [] }) };
  return { gate: new HistoryGate({ state, log: log as unknown as LogStore }), log };
}

function nodeOf({ id, startedAtMs }: History): HistoryGate {
  const { gate, log } = emptyNode();
  const steps: [number, number][] =
    id === 0
      ? [[0, 1]]
      : [
          [0, 1],
          [1, 5],
          [1, id],
        ];
  const lineage = steps.map(([epoch, index]) => ({ epoch: createEpoch(epoch), startIndex: createLogIndex(index) }));
  log.lastIndex = id + 9;
  gate.learn(
    {
      lineage,
      configuration: null,
      version: 3,
      origin: null,
      startedAtMs: startedAtMs === null ? null : createWallMs(startedAtMs),
    },
    id + 9,
  );
  return gate;
}

test.for([
  ["the same history", ORIGINAL, ORIGINAL, "admitted"],
  ["a peer of an earlier release", ORIGINAL, { ...ORIGINAL, startedAtMs: null }, "admitted"],
  ["a restore", ORIGINAL, RESTORED, "superseded"],
  ["a restore that never had a leader", ORIGINAL, { ...RESTORED, isLive: false }, "rejected"],
  ["a later restore with a lower id", RESTORED, { id: 800, startedAtMs: 3_000, isLive: true }, "superseded"],
  ["a cluster that was created again", ORIGINAL, { ...ORIGINAL, startedAtMs: 3_000 }, "superseded"],
  ["an old host", RESTORED, ORIGINAL, "rejected"],
] as const)("history gate: a message from %s", ([, own, theirs, expected]) => {
  const gate = nodeOf(own);
  const isAdmitted = gate.admits(PEER, theirs);
  expect(isAdmitted ? "admitted" : gate.successor === null ? "rejected" : "superseded").toBe(expected);
});

test("history gate: an empty node changes to a later history only until it has taken data", () => {
  const [early, late] = [emptyNode(), emptyNode()];
  for (const { gate } of [early, late]) {
    expect(gate.admits(PEER, ORIGINAL)).toBe(true);
  }
  late.log.lastIndex = 1;
  expect([early.gate.admits(PEER, RESTORED), early.gate.admits(PEER, ORIGINAL)]).toEqual([true, false]);
  expect([late.gate.admits(PEER, RESTORED), late.gate.successor?.datacenter]).toEqual([false, PEER]);
});
