import { bytesToHex } from "@kvorum/base";
import { encodeKey, type Key, prefixRange, singleKeyRange } from "@kvorum/keyspace";
import { expect, test } from "vitest";
import type { CallEvent, ReadEvent, WriteEvent } from "./events.ts";
import { RECENT_REQUESTS_MAX, ROUTES_MAX } from "./limits.ts";
import type { ProfiledRequest } from "./profile.ts";
import { Profiler } from "./profiler.ts";

const stamp = (index: number, position = 0) => `${index}`.padStart(16, "0") + `${position}`.padStart(4, "0");
let lastCallId = 0;

function roundTrip(startedAtMs: number) {
  const sizes = { durationMs: 10, entries: 1, valueBytes: 1, followsAtOnce: true };
  const origin = { id: 1, trigger: "http", name: "GET /", startedAtMs: 0 } as const;
  return { ...sizes, startedAtMs, callId: ++lastCallId, origin, database: "", outcome: "ok", toPrimary: true };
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
    checkedKeys: [],
    versionstamp: stamp(6),
    frames: ["db.ts:9"],
    ...more,
  };
}

const findRoundTripTimes = (region: string) => ({ primaryMs: region === "us" ? 2 : 202, nearestMs: 1 });
const readSource = () => Array(10).fill("await kv.set(key, value);");
const create = () =>
  new Profiler({ command: [], regions: ["us", "asia"], nowMs: () => 0, findRoundTripTimes, readSource });

function add(
  profiler: Profiler,
  events: CallEvent[],
  {
    name = "GET /",
    region = "asia",
    differsAtLeader = false,
    durationMs = 1,
    trigger = "http" as ProfiledRequest["kind"],
    startedAtMs = 0,
  } = {},
) {
  const event = {
    trigger,
    name,
    status: 200,
    failed: false,
    startedAtMs,
    durationMs,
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

const at = (line: number) => ({ frames: [`app.ts:${line}`] });

test("findings: a sign-up in straight-line code has a repeated read and separate writes", () => {
  const reads = [["name"], ["mail"], ["invite"], ["name"]].map((key, i) => read(key, 10 * i, at(i)));
  const writes = [4, 5, 6, 7].map((i) => write([`${i}`], 10 * i, at(i)));
  expect(findingsOf([...reads, ...writes]).map(({ kind, count, savedMs }) => [kind, count, savedMs])).toEqual([
    ["separate_writes", 4, 30],
    ["repeated_read", 2, 0],
  ]);
});

test("findings: none for reads on different lines, a read after a write of its key, or one call of a library", () => {
  const session = read(["session"], 0, at(1));
  expect(findingsOf([session, read(["user"], 10, at(2))])).toEqual([]);
  expect(findingsOf([read(["a"], 0, at(1)), write(["a"], 10, at(2)), read(["a"], 20, at(3))])).toEqual([]);
  expect(findingsOf([write(["a"], 0, at(1)), write(["b"], 10, at(1))])).toEqual([]);
});

test("findings: one key in a loop is a repeated read, without advice, since it may be polling", () => {
  expect(findingsOf([0, 10, 20, 30].map((atMs) => read(["a"], atMs)))).toMatchObject([
    { kind: "repeated_read", durationMs: 40, savedMs: 0, advice: "" },
  ]);
});

test("findings: a loop through a library names the library's method, and gives only the cost", () => {
  const library = { name: "kvdex", method: "find" };
  expect(findingsOf(NAMES.map((user, i) => read([user], 10 * i, { library })))).toMatchObject([
    { summary: expect.stringContaining("in find() of kvdex"), advice: "", durationMs: 30 },
  ]);
});

test("findings: a loop through a helper leaves out the helper's other keys", () => {
  const keys = [["shelves"], ...NAMES.map((name) => ["books", name])];
  expect(findingsOf(keys.map((key, i) => read(key, 10 * i, { method: "list" })))).toMatchObject([
    { summary: '3 × list ["books", *] strong' },
  ]);
});

test.each<[string, Key, string]>([
  ["/blog/hello", ["post", "hello"], "/blog/:id"],
  ["/hello-world", ["page", "hello-world"], "/:id"],
  ["/posts/my-first-post", ["posts"], "/posts/:id"],
  ["/users/Ada/profile", ["app", "user", "ada", "profile"], "/users/:id/profile"],
  ["/api/notes", ["app", "notes"], "/api/notes"],
  ["/auth/login", ["limit", "login", "ada"], "/auth/login"],
  ["/auth/reset-my-password", ["user", "ada"], "/auth/reset-my-password"],
])("routes: the first request to %s, with the key %j, has the route %s", (path, key, route) => {
  expect(add(create(), [read(key, 0)], { name: `GET ${path}` }).snapshot().routes[0]?.route).toBe(`GET ${route}`);
});

test.each([
  ["rate_limit", "", "/api/signup"],
  ["hits", 'app.post("/signup", signUp);', "/api/signup"],
  ["page", '<a href="/api/signup">', "/api/:id"],
])("routes: one line that uses several segments below the key %s, in the code %j, gives %s", (prefix, code, route) => {
  const profiler = new Profiler({ command: [], regions: ["asia"], nowMs: () => 0, readSource: () => [code] });
  const calls = ["api", "signup"].map((bucket, i) => write([prefix, bucket, "client"], 10 * i));
  expect(add(profiler, calls, { name: "POST /api/signup" }).snapshot().routes[0]?.route).toBe(`POST ${route}`);
});

test("routes: a segment that the router names stays, although a key has it after the collection", () => {
  const profiler = new Profiler({ command: [], regions: ["asia"], nowMs: () => 0, readSource: () => ['"/cup/entry"'] });
  add(profiler, [write(["cup", "entry", "ada"], 0)], { name: "POST /cup/entry" });
  expect(profiler.snapshot().routes[0]?.route).toBe("POST /cup/entry");
});

test("findings: unattributed calls have none", () => {
  const loop = NAMES.map((name, i) => read(["user", name], 10 * i));
  expect(add(create(), loop, { trigger: "unattributed" }).snapshot()).toMatchObject({ findings: [], estimates: [] });
});

test("estimates: the critical path gets the other region's round trips, until that region is measured", () => {
  const local = { consistency: "eventual", toPrimary: false };
  // Two strong reads and an eventual one together, then a write, then an eventual read, then a write that is not awaited.
  const calls = [
    read(["a"], 5),
    read(["b"], 5),
    read(["c"], 6, local),
    write(["d"], 20),
    read(["e"], 30, local),
    write(["f"], 45),
  ];
  const profiler = add(create(), calls, { region: "us", durationMs: 50 });
  expect(profiler.snapshot()).toMatchObject({
    requests: [{ kvMs: 36 }],
    estimates: [{ route: "GET /", region: "asia", durationMs: 449, kvMs: 435 }],
  });
  expect(add(profiler, calls, { region: "asia" }).snapshot().estimates).toEqual([]);
});

test("Profiler: start-up calls are not traffic, also when they are reported late, but later background calls are", () => {
  const profiler = add(create(), [write(["seed"], 0)], { trigger: "background" });
  add(profiler, [read(["a"], 100)], { startedAtMs: 100 });
  add(profiler, [write(["seed"], 50)], { trigger: "background", startedAtMs: 50 });
  add(profiler, [write(["job"], 200)], { trigger: "background", startedAtMs: 200 });
  expect(profiler.snapshot().traffic.regions).toEqual([{ region: "asia", calls: { strongRead: 1, write: 1 } }]);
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

test("profile: a call that reconnected says so, and its estimate for another region includes the set-up there", () => {
  const profiler = create();
  add(profiler, [read(["a"], 0, { durationMs: 404, hasReconnected: true })], { durationMs: 404 });
  expect(profiler.snapshot()).toMatchObject({
    requests: [{ calls: [{ hasReconnected: true }] }],
    estimates: [{ region: "us", durationMs: 4 }],
  });
});
