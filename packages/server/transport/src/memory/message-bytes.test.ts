// The emulated wire size of a forwarded operation or outcome includes its keys and values, for every kind.
import {
  createEpoch,
  createInstantMs,
  createLogIndex,
  createTerm,
  createWallMs,
  parseDatacenterId,
  parseRegion,
} from "@kvorum/base";
import { createVersionstamp } from "@kvorum/keyspace";
import type { Mutation, Operation, Outcome } from "@kvorum/kv";
import { createEntry } from "@kvorum/raft";
import { expect, test } from "vitest";
import { FRAME_OVERHEAD_BYTES } from "../limits.ts";
import { PeerFrameWriter } from "../peer-codec/peer-frame.ts";
import { messageBytes } from "./message-bytes.ts";

const SIZE_BYTES = 10_000;
const BIG = new Uint8Array(SIZE_BYTES);
const KEY = Uint8Array.of(1);
const VALUE = { encoding: "v8", data: BIG } as const;
const ID = {
  versionstamp: createVersionstamp({ epoch: createEpoch(0), index: createLogIndex(1), position: 0 }),
  position: 0,
  delivery: 1,
};

function commit(mutations: readonly Mutation[]): Operation {
  return { kind: "commit", write: { commitId: null, checks: [], mutations }, timeoutMs: 1 };
}

function weightOf(operation: Operation): number {
  return messageBytes({ kind: "forward_request", requestId: 1, operation, clientRegion: parseRegion("here") });
}

test.each<readonly [string, Operation]>([
  ["a set", commit([{ kind: "set", key: KEY, value: VALUE }])],
  ["a versionstamped set", commit([{ kind: "set_versionstamped", key: KEY, value: VALUE }])],
  ["a delete", commit([{ kind: "delete", key: BIG }])],
  ["a sum", commit([{ kind: "sum", key: KEY, operand: VALUE }])],
  ["a max", commit([{ kind: "max", key: KEY, operand: VALUE }])],
  [
    "an enqueue",
    {
      kind: "commit",
      write: {
        commitId: null,
        checks: [],
        mutations: [],
        enqueues: [{ payload: BIG, deliverAtMs: createWallMs(1), keysIfUndelivered: [], backoffMs: [] }],
      },
      timeoutMs: 1,
    },
  ],
  ["a watch", { kind: "watch", keys: [BIG], seen: null, consistency: { level: "strong" }, timeoutMs: 1 }],
  [
    "many deliveries kept",
    { kind: "queue", step: { kind: "keep", deliveries: new Array(SIZE_BYTES).fill(ID) }, timeoutMs: 1 },
  ],
])("messageBytes: %s weighs what it carries", (_name, operation) => {
  expect(weightOf(operation)).toBeGreaterThan(SIZE_BYTES);
});

test("messageBytes: an empty message is small, and a delivery counts its payload", () => {
  expect(weightOf({ kind: "drop_database", database: "orders", timeoutMs: 1 })).toBeLessThan(200);
  expect(weightOf({ kind: "queue", step: { kind: "take", messagesMax: 100 }, timeoutMs: 1 })).toBeLessThan(200);
  const outcome: Outcome = { kind: "queue", deliveries: [{ ...ID, payload: BIG }] };
  expect(messageBytes({ kind: "forward_response", requestId: 1, outcome })).toBeGreaterThan(SIZE_BYTES);
});

test.for([0, 1, 20])("messageBytes: %i shipped entries weigh what their encoding does, within 4 bytes", (count) => {
  const [epoch, term, index, atMs] = [createEpoch(0), createTerm(1), createLogIndex(2_000), createInstantMs(1.5)];
  const entry = createEntry({ epoch, term, index, kind: "commands", leaderTimeMs: createWallMs(1), payload: BIG });
  const message = {
    kind: "ship_entries",
    subscription: 1,
    epoch,
    term,
    entries: new Array(count).fill(entry),
    commitAtMs: new Array(count).fill(atMs),
    nextIndex: index,
    commitIndex: index,
    asOfMs: atMs,
    echoMs: atMs,
    completeAgeMs: 1,
    leader: parseDatacenterId("us-east4-a"),
    digest: { index, digest: "0123abcd" },
  } as const;
  const writer = new PeerFrameWriter();
  writer.add(message);
  expect(Math.abs(messageBytes(message) - (writer.length + FRAME_OVERHEAD_BYTES))).toBeLessThanOrEqual(4);
});
