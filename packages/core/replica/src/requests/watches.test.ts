import { createEpoch, createInstantMs, createLogIndex, parseDatacenterId, parseRegion } from "@kvorum/base";
import { createVersionstamp, type Versionstamp } from "@kvorum/keyspace";
import type { Consistency, Outcome, WatchOperation, WrittenKey } from "@kvorum/kv";
import { expect, test } from "vitest";
import { WATCHES_PARKED_MAX } from "../limits.ts";
import { Request } from "./request.ts";
import { hasChanges, Watches } from "./watches.ts";

const key = (text: string): Uint8Array => new TextEncoder().encode(text);
const written = (text: string, database = ""): WrittenKey => ({ database, key: key(text) });
const stamp = (index: number): Versionstamp =>
  createVersionstamp({ epoch: createEpoch(0), index: createLogIndex(index), position: 0 });

function watch(keys: readonly string[], fields: Partial<WatchOperation> = {}): WatchOperation {
  const consistency: Consistency = { level: "eventual" };
  return { kind: "watch", keys: keys.map(key), seen: keys.map(() => null), consistency, timeoutMs: 5000, ...fields };
}

function park(handler: Watches, operation: WatchOperation, outcomes: Outcome[] = []): Request {
  const request = new Request({
    operation,
    clientRegion: parseRegion("us-east4"),
    deadlineAtMs: createInstantMs(5000),
    fromPeer: false,
    onOutcome: (outcome) => outcomes.push(outcome),
  });
  handler.park(request, operation);
  return request;
}

function readOf(...versions: readonly (Versionstamp | null)[]): Outcome {
  const ranges = versions.map((versionstamp) =>
    versionstamp === null
      ? []
      : [{ key: key("k"), value: { encoding: "bytes", data: key("v") } as const, versionstamp }],
  );
  const versionstamp = stamp(99);
  const [region, datacenter] = [parseRegion("us-east4"), parseDatacenterId("us-east4-a")];
  return { kind: "read", ranges, provenance: { region, datacenter, versionstamp, ageMs: 0, strong: false } };
}

test("hasChanges: true for a changed versionstamp, a created or deleted key, or a client that has seen nothing", () => {
  const seen = watch(["a", "b"], { seen: [stamp(3), null] });
  expect(hasChanges(seen, readOf(stamp(3), null))).toBe(false);
  expect(hasChanges(seen, readOf(stamp(4), null))).toBe(true);
  expect(hasChanges(seen, readOf(null, null))).toBe(true);
  expect(hasChanges(seen, readOf(stamp(3), stamp(1)))).toBe(true);
  expect(hasChanges(watch(["a"], { seen: null }), readOf(null))).toBe(true);
});

test("Watches: an entry wakes the watches of the keys that it wrote, each once", () => {
  const handler = new Watches();
  const both = park(handler, watch(["a", "b"]));
  const other = park(handler, watch(["c"]));
  const named = park(handler, watch(["a"], { database: "orders" }));
  const changes = { writtenKeys: [written("a"), written("b"), written("d")], droppedDatabases: [] };
  expect(handler.takeTouched(changes)).toEqual([both]);
  expect(handler.takeTouched(changes)).toEqual([]);
  expect(handler.takeTouched({ writtenKeys: [written("a", "orders")], droppedDatabases: [] })).toEqual([named]);
  expect(handler.takeAll()).toEqual([other]);
});

test("Watches: a dropped database wakes every watch in it, and no other", () => {
  const handler = new Watches();
  park(handler, watch(["a"]));
  const named = [
    park(handler, watch(["a", "b"], { database: "orders" })),
    park(handler, watch(["c"], { database: "orders" })),
  ];
  expect(handler.takeTouched({ writtenKeys: [], droppedDatabases: ["orders"] })).toEqual(named);
  expect(handler.size).toBe(1);
});

test("Watches: leader-only watches can be removed separately", () => {
  const handler = new Watches();
  park(handler, watch(["a"]));
  const strong = park(handler, watch(["a"], { consistency: { level: "strong" } }));
  expect(handler.takeStrong()).toEqual([strong]);
  expect(handler.size).toBe(1);
});

test("Watches: one that was answered by another path is removed", () => {
  const handler = new Watches();
  const request = park(handler, watch(["a"]));
  handler.remove(request);
  handler.remove(request);
  expect(handler.takeTouched({ writtenKeys: [written("a")], droppedDatabases: [] })).toEqual([]);
});

test("Watches: a watch past the limit is rejected, and not parked", () => {
  const handler = new Watches();
  for (let i = 0; i < WATCHES_PARKED_MAX; i++) {
    park(handler, watch(["a"]));
  }
  const outcomes: Outcome[] = [];
  park(handler, watch(["a"]), outcomes);
  expect(outcomes).toMatchObject([{ kind: "failed", code: "resource_exhausted" }]);
  expect(handler.size).toBe(WATCHES_PARKED_MAX);
});
