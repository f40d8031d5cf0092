import { fc, test } from "@fast-check/vitest";
import { createEpoch, createInstantMs, createLogIndex, parseClientId, parseRegion } from "@kvorum/base";
import { prefixRange, singleKeyRange } from "@kvorum/keyspace";
import type { ReadRange } from "@kvorum/kv";
import type { ServedRead } from "@kvorum/replica";
import { expect } from "vitest";
import { PackedReadQueue } from "./packed-read-queue.ts";
import { PendingRead } from "./pending-read.ts";

const POINT = pointRange(Uint8Array.of(1));
const READ: ServedRead = {
  kind: "read",
  clientRegion: parseRegion("north"),
  source: "sdk",
  level: "eventual",
  readAtMs: createInstantMs(10),
  position: { epoch: createEpoch(0), index: createLogIndex(1) },
  database: "",
  ranges: [POINT],
  audit: null,
};

const difference = fc.constantFrom<Partial<PendingRead>>(
  { kind: "watch" },
  { clientRegion: parseRegion("south") },
  { source: "grpc" },
  { level: "session" },
  { readAtMs: createInstantMs(11) },
  { position: { ...READ.position, epoch: createEpoch(1) } },
  { position: { ...READ.position, index: createLogIndex(2) } },
  { database: "other" },
  { audit: { clientId: parseClientId("aa".repeat(16)), clientName: "", callSite: "", acknowledged: [], seen: null } },
  { stalenessMs: 5, versionsMissed: 1 },
  { ranges: [] },
  { ranges: [POINT, POINT] },
  { ranges: [{ ...POINT, limit: 2 }] },
  { ranges: [{ ...POINT, reverse: true }] },
  { ranges: [{ ...POINT, ...prefixRange(POINT.start) }] },
);
const otherKey = fc.uint8Array().map((key) => ({ ranges: [pointRange(key)] }));
const step = fc.oneof(fc.constant("take" as const), difference, otherKey, otherKey);

test.prop([fc.array(step, { maxLength: 30, size: "max" })])("PackedReadQueue: behaves as an array does", (steps) => {
  const queue = new PackedReadQueue();
  const model: PendingRead[] = [];
  for (const each of steps) {
    if (each !== "take") {
      const read = Object.assign(new PendingRead(READ), each);
      queue.push(read);
      model.push(read);
    } else if (model.length > 0) {
      expect(queue.take()).toEqual(model.shift());
    }
    expect([queue.length, queue.oldestAtMs]).toEqual([model.length, model[0]?.readAtMs]);
  }
  expect(model.map(() => queue.take())).toEqual(model);
});

test("PackedReadQueue: does not retain the second point read of an iteration", () => {
  const queue = new PackedReadQueue();
  const second = new PendingRead(READ);
  queue.push(new PendingRead(READ));
  queue.push(second);
  queue.take();
  expect(queue.take()).not.toBe(second);
});

function pointRange(key: Uint8Array): ReadRange {
  return { ...singleKeyRange(key), limit: 1, reverse: false };
}
