import { bytesToHex } from "@kvorum/base";
import { encodeKey, type Key, prefixRange, singleKeyRange } from "@kvorum/keyspace";
import { expect, test } from "vitest";
import type { CallEvent, ReadEvent, WriteEvent } from "./events.ts";
import { RECENT_REQUESTS_MAX, ROUTES_MAX } from "./limits.ts";
import { Profiler } from "./profiler.ts";

const stamp = (index: number, position = 0) => `${index}`.padStart(16, "0") + `${position}`.padStart(4, "0");
let lastCallId = 0;

function roundTrip(startedAtMs: number) {
  const sizes = { durationMs: 10, entries: 1, valueBytes: 1 };
  return { ...sizes, startedAtMs, callId: ++lastCallId, requestId: 1, database: "", outcome: "ok", toPrimary: true };
}

function read(key: Key, atMs: number, more: Partial<ReadEvent> = {}): ReadEvent {
  const { start, end } = (more.method === "list" ? prefixRange : singleKeyRange)(encodeKey(key));
  const range = { start: bytesToHex(start), end: bytesToHex(end), entries: 1 };
  const served = { consistency: "strong", servedBy: "us-a", versionstamp: stamp(5) };
  const frames = ["db.ts:1", "app.ts:2"];
  return {
    kind: "read",
    method: "get",
    ...roundTrip(atMs),
    ranges: [range],
    requested: range,
    ...served,
    frames,
    ...more,
  };
}

function write(key: Key, atMs: number, more: Partial<WriteEvent> = {}): WriteEvent {
  const keys = [bytesToHex(encodeKey(key))];
  return {
    kind: "write",
    method: "commit",
    ...roundTrip(atMs),
    keys,
    versionstamp: stamp(6),
    frames: ["db.ts:9"],
    ...more,
  };
}

const create = () => new Profiler({ command: [], regions: ["us", "asia"], nowMs: () => 0 });

function add(
  profiler: Profiler,
  events: CallEvent[],
  { name = "GET /", region = "asia", differsAtLeader = false } = {},
) {
  const event = {
    trigger: "http",
    name,
    status: 200,
    failed: false,
    startedAtMs: 0,
    durationMs: 1,
    roundTrips: 2,
  } as const;
  const calls = events.map((call) => ({ event: call, differsAtLeader }));
  profiler.add({ event, calls, region, primaryRegion: "us", leader: "us-a", callsOmitted: 0 });
  return profiler;
}

const findingsOf = (events: CallEvent[]) => add(create(), events).snapshot().findings;
const NAMES = ["ada", "bob", "eve"];

test("findings: sequential reads from one line are a loop, with the varying key part replaced", () => {
  expect(findingsOf(NAMES.map((name, i) => read(["user", name, "mail"], 10 * i)))).toMatchObject([
    { summary: '3 × get ["user", *, "mail"] strong', durationMs: 30, frames: ["db.ts:1", "app.ts:2"] },
  ]);
});

test("findings: concurrent reads, and one helper called from three lines, are no loop", () => {
  expect(findingsOf(NAMES.map((name, i) => read(["user", name], i)))).toEqual([]);
  expect(findingsOf(NAMES.map((name, i) => read([name], 10 * i, { frames: ["db.ts:1", `app.ts:${i}`] })))).toEqual([]);
});

test("findings: a loop whose caller is only on the first stack keeps that caller", () => {
  const reads = NAMES.map((name, i) => read(["user", name], 10 * i, i === 0 ? {} : { frames: ["db.ts:1"] }));
  expect(findingsOf(reads)).toMatchObject([{ count: 3, frames: ["db.ts:1", "app.ts:2"] }]);
});

test("findings: sequential writes are a loop", () => {
  expect(findingsOf([0, 1, 2].map((i) => write(["n", i], 10 * i)))).toMatchObject([{ kind: "sequential_writes" }]);
});

test("findings: the batches of one list are not a loop", () => {
  expect(findingsOf([0, 10, 20].map((atMs) => read(["note"], atMs, { method: "list", callId: 0 })))).toMatchObject([
    { kind: "list_batches", summary: 'list ["note"] strong in 3 batches' },
  ]);
});

test("findings: a retry loop is reported once, and a conflict without a retry is not", () => {
  const attempt = (atMs: number, outcome: string) => [read(["n"], atMs), write(["n"], atMs + 10, { outcome })];
  expect(
    findingsOf([...attempt(0, "check_failed"), ...attempt(20, "check_failed"), ...attempt(40, "ok")]),
  ).toMatchObject([{ kind: "conflict_retries", count: 2, frames: ["db.ts:9"] }]);
  expect(findingsOf(attempt(0, "check_failed"))).toEqual([]);
});

test.each([
  ["acknowledged before the read", write(["n", 1], 0), false, true, true],
  ["committed before the read, acknowledged after it", write(["n", 1], 95), true, true, false],
  ["that began after the read", write(["n", 1], 111), true, false, false],
  ["in the log entry that was read", write(["n", 1], 0, { versionstamp: stamp(5, 3) }), false, false, false],
  ["to another database", write(["n", 1], 0, { database: "other" }), false, false, false],
  ["to another key", write(["o", 1], 0), false, false, false],
  ["by another client", write(["o", 1], 0), true, true, false],
])("staleness: a write %s", (_, written, differsAtLeader, stale, isOwn) => {
  const profiler = create();
  profiler.writes.add("us", written);
  const list = read(["n"], 100, { method: "list", consistency: "eventual", toPrimary: false });
  const { requests, findings } = add(profiler, [list], { differsAtLeader }).snapshot();
  expect(requests[0]?.calls[0]?.stale).toBe(stale);
  expect(findings.map(({ summary }) => summary)).toEqual(
    isOwn ? ['list ["n"] eventual missed the write at db.ts:9 in us'] : [],
  );
});

test("routes: identifiers in paths are replaced, and each region has its row", () => {
  const profiler = create();
  add(profiler, [read(["note", 1], 0)], { name: "GET /v2/notes/1" });
  add(profiler, [read(["note", 2], 0)], { name: "GET /v2/notes/01ARZ3NDEKTSV4RRFFQ69G5FAV" });
  add(profiler, [read(["note", 3], 0)], { name: "GET /v2/notes/3", region: "us" });
  add(profiler, [read(["user", "ada"], 0), read(["user", "zoë"], 0)], { name: "GET /%/zo%C3%AB" });
  expect(profiler.snapshot().routes.map(({ route, region, requests }) => [route, region, requests])).toEqual([
    ["GET /v2/notes/:id", "us", 1],
    ["GET /v2/notes/:id", "asia", 2],
    ["GET /%/:id", "asia", 1],
  ]);
});

test("Profiler: routes and recent requests are bounded, and every request is still counted", () => {
  const profiler = create();
  for (let i = 1; i <= 600; i++) {
    add(profiler, [read(["n"], 0)], { name: `GET /${"x".repeat(i)}` });
  }
  const { routes, requests } = profiler.snapshot();
  expect([routes.length, requests.length]).toEqual([ROUTES_MAX + 1, RECENT_REQUESTS_MAX]);
  expect(routes.reduce((sum, route) => sum + route.requests, 0)).toBe(600);
});

test("Profiler: traffic has the mix, sizes and key skew of all calls", () => {
  const profiler = create();
  add(profiler, [
    read(["a"], 0),
    read(["a"], 100, { consistency: "eventual" }),
    read(["b"], 200, { method: "list", entries: 7 }),
    read(["b"], 5_000, { method: "watch" }),
    write(["a"], 300, { valueBytes: 100 }),
    write(["c"], 990, { valueBytes: 300 }),
  ]);
  expect(profiler.snapshot().traffic).toEqual({
    activeMs: 1_000,
    regions: [{ region: expect.any(String), calls: { strongRead: 1, eventualRead: 1, list: 1, write: 2 } }],
    keys: { distinct: 2, collisionProbability: 0.5 },
    writeBytes: { min: 100, mean: 200, max: 300 },
    lists: { count: 1, strong: 1, entries: 7 },
  });
});
