import { failedOutcome } from "@kvorum/kv";
import { expect, test, vi } from "vitest";
import { BadResource, Kv, KvU64 } from "./index.ts";
import type { KvCall, KvMethod, KvObserver } from "./observers/observer.ts";
import { MemorySubmitter } from "./testing/memory-submitter.ts";
import { readOutcomeFrom } from "./testing/operations.ts";

function openMemoryKv(): { readonly kv: Kv; readonly submitter: MemorySubmitter } {
  const submitter = new MemorySubmitter();
  return { kv: new Kv({ submitter, consistency: "strong", timeoutMs: 5_000 }), submitter };
}

test("get: an absent key has neither value nor versionstamp, and still a provenance", async () => {
  const { kv } = openMemoryKv();
  expect(await kv.get(["nobody"])).toEqual({
    key: ["nobody"],
    value: null,
    versionstamp: null,
    provenance: {
      region: "us-east4",
      datacenter: "us-east4-a",
      versionstamp: "0000000000000001ffff",
      ageMs: 0,
      strong: true,
    },
  });
});

test("get: the empty key can be read, and has no entry", async () => {
  const { kv } = openMemoryKv();
  expect((await kv.get([])).value).toBe(null);
});

test("set: what was set is read back with the versionstamp of its commit", async () => {
  const { kv } = openMemoryKv();
  const commit = await kv.set(["user", 1n, true], { name: "Ada", born: new Date(0), tags: new Set(["x"]) });
  const entry = await kv.get(["user", 1n, true]);
  expect(commit).toEqual({ ok: true, versionstamp: "00000000000000020000", datacentersDurable: 1 });
  expect(entry.versionstamp).toBe(commit.versionstamp);
  expect(entry.provenance.versionstamp).toBe("0000000000000002ffff");
  expect(entry.value).toEqual({ name: "Ada", born: new Date(0), tags: new Set(["x"]) });
});

test("set: bytes, KvU64 and nested typed arrays round-trip", async () => {
  const { kv } = openMemoryKv();
  const values = [Uint8Array.of(1, 2, 3), new KvU64(7n), { nested: Uint8Array.of(4, 5), big: 1n }, null, undefined];
  for (const [i, value] of values.entries()) {
    await kv.set(["value", i], value);
    expect((await kv.get(["value", i])).value).toEqual(value);
  }
});

test("delete: the key is gone, and deleting it again is no error", async () => {
  const { kv } = openMemoryKv();
  await kv.set(["a"], 1);
  expect(await kv.delete(["a"])).toBe(undefined);
  expect((await kv.get(["a"])).versionstamp).toBe(null);
  await kv.delete(["a"]);
});

test("getMany: returns entries in key argument order, with one snapshot and provenance", async () => {
  const { kv, submitter } = openMemoryKv();
  await kv.set(["a"], 1);
  await kv.set(["b"], 2);
  const [b, none, a] = await kv.getMany<[number, number, number]>([["b"], ["none"], ["a"]]);
  expect([b.value, none.value, a.value]).toEqual([2, null, 1]);
  expect(a.provenance).toBe(b.provenance);
  expect(submitter.operations.filter((operation) => operation.kind === "read")).toHaveLength(1);
});

test("getMany: more than ten keys are rejected with Deno's message", async () => {
  const { kv } = openMemoryKv();
  const keys = Array.from({ length: 11 }, (_, i) => [i]);
  await expect(kv.getMany(keys)).rejects.toThrow(new TypeError("Too many ranges (max 10)"));
});

test("consistency: defaults to the client's, and only the four levels are accepted", async () => {
  const submitter = new MemorySubmitter();
  const kv = new Kv({ submitter, consistency: "eventual", timeoutMs: 5_000 });
  await kv.get(["a"]);
  await kv.get(["a"], { consistency: "strong" });
  await kv.get(["a"], { consistency: { level: "bounded", maxStalenessMs: 250 } });
  await kv.get(["a"], { consistency: "session" });
  expect(submitter.operations.map((operation) => operation.kind === "read" && operation.consistency)).toEqual([
    { level: "eventual" },
    { level: "strong" },
    { level: "bounded", maxStalenessMs: 250 },
    { level: "session", bookmark: { epoch: 0, index: 1 } },
  ]);
  for (const level of ['"weak"', '{"level":"strong"}', '{"level":"bounded"}']) {
    await expect(kv.get(["a"], JSON.parse(`{"consistency":${level}}`))).rejects.toThrow(TypeError);
  }
  for (const maxStalenessMs of [-1, 0.5, 3_600_001]) {
    await expect(kv.get(["a"], { consistency: { level: "bounded", maxStalenessMs } })).rejects.toThrow(TypeError);
  }
});

test("timeoutMs: defaults to the client's, and must be an integer", async () => {
  const { kv, submitter } = openMemoryKv();
  await kv.get(["a"], { timeoutMs: 17 });
  await kv.set(["a"], 1);
  expect(submitter.operations.map(({ timeoutMs }) => timeoutMs)).toEqual([17, 5_000]);
  for (const timeoutMs of [0, -1, 1.5, Number.NaN, Number.POSITIVE_INFINITY]) {
    await expect(kv.get(["a"], { timeoutMs })).rejects.toThrow(TypeError);
  }
});

test("arguments: invalid ones are rejected with Deno's TypeErrors", async () => {
  const { kv } = openMemoryKv();
  await expect(kv.set([], 1)).rejects.toThrow(new TypeError("key cannot be empty"));
  await expect(kv.delete([])).rejects.toThrow(new TypeError("key cannot be empty"));
  await expect(kv.set(["a"], new Uint8Array(65_537))).rejects.toThrow(
    new TypeError("Value too large (max 65536 bytes)"),
  );
  await expect(kv.set(["x".repeat(2_050)], 1)).rejects.toThrow(
    new TypeError("Key too large for write (max 2048 bytes)"),
  );
  await expect(kv.get(["x".repeat(2_050)])).rejects.toThrow(new TypeError("Key too large for read (max 2049 bytes)"));
  await expect(kv.set(["a"], () => 1)).rejects.toThrow("could not be cloned");
});

test("atomic: all mutations share one versionstamp", async () => {
  const { kv } = openMemoryKv();
  const result = await kv
    .atomic()
    .set(["a"], 1)
    .set(["b"], 2)
    .mutate({ type: "set", key: ["c"], value: 3 })
    .commit();
  const entries = await kv.getMany([["a"], ["b"], ["c"]]);
  expect(entries.map(({ value }) => value)).toEqual([1, 2, 3]);
  expect(new Set(entries.map(({ versionstamp }) => versionstamp))).toEqual(
    new Set([result.ok ? result.versionstamp : ""]),
  );
});

test("atomic: a failed check writes nothing and is a result, not an error", async () => {
  const { kv } = openMemoryKv();
  const { versionstamp } = await kv.set(["a"], 1);
  expect(
    await kv
      .atomic()
      .check({ key: ["a"], versionstamp: null })
      .set(["a"], 2)
      .commit(),
  ).toEqual({ ok: false });
  expect((await kv.get(["a"])).value).toBe(1);
  const swap = await kv
    .atomic()
    .check({ key: ["a"], versionstamp })
    .set(["a"], 2)
    .delete(["b"])
    .commit();
  expect(swap.ok).toBe(true);
  expect((await kv.get(["a"])).value).toBe(2);
});

test("atomic: a value is serialized when it is added", async () => {
  const { kv } = openMemoryKv();
  const value = { count: 1 };
  const operation = kv.atomic().set(["a"], value);
  value.count = 2;
  await operation.commit();
  expect((await kv.get(["a"])).value).toEqual({ count: 1 });
});

test("atomic: malformed checks and mutations are rejected with Deno's messages, checks by commit()", async () => {
  const { kv } = openMemoryKv();
  const mutationFrom = (json: string) => () => kv.atomic().mutate(JSON.parse(json));
  const malformed = kv.atomic().check({ key: ["a"], versionstamp: "12" });
  await expect(malformed.commit()).rejects.toThrow(new TypeError("Invalid check"));
  expect(mutationFrom('{"type":"set","key":["a"]}')).toThrow(new TypeError("Invalid mutation 'set' without value"));
  expect(mutationFrom('{"type":"delete","key":["a"],"value":1}')).toThrow(
    new TypeError("Invalid mutation 'delete' with value"),
  );
  expect(mutationFrom('{"type":"put","key":["a"]}')).toThrow(new TypeError("Invalid mutation type"));
});

test("atomic: awaiting it without commit is reported", async () => {
  const { kv } = openMemoryKv();
  const forgotten: unknown = kv.atomic().set(["a"], 1);
  await expect(Promise.resolve(forgotten)).rejects.toThrow("did you forget to call 'commit()'");
});

test("close: later calls and a second close throw as in Deno, but disposal does not", async () => {
  const { kv } = openMemoryKv();
  kv.close();
  await expect(kv.get(["a"])).rejects.toThrow(BadResource);
  await expect(kv.set(["a"], 1)).rejects.toThrow("Bad resource ID");
  await expect(kv.list({ prefix: [] }).next()).rejects.toThrow(BadResource);
  expect(() => kv.close()).toThrow(BadResource);
  kv[Symbol.dispose]();
  await kv[Symbol.asyncDispose]();
});

/** A Kv whose observer records the call of each round trip. */
function openObservedKv() {
  const calls: KvCall[] = [];
  const observer: KvObserver = {
    needsFrames: false,
    roundTrip: (operation, call, send) => {
      calls.push(call);
      return send(operation);
    },
  };
  return { kv: new Kv({ submitter: new MemorySubmitter(), timeoutMs: 5_000, observer }), calls, observer };
}

test("Kv: cannot be constructed by an application, as in Deno", () => {
  expect(() => Reflect.construct(Kv, [])).toThrow(
    new TypeError("Deno.Kv can not be constructed: use Deno.openKv instead"),
  );
});

test("Kv: has the id and the datacenter of its client", () => {
  const { kv, submitter } = openMemoryKv();
  expect([kv.clientId, kv.connectedDatacenter]).toEqual([submitter.clientId, "us-east4-a"]);
});

test("onDatabase: the handle has its own keys, and a handle made of its parts shares them", async () => {
  const { kv } = openMemoryKv();
  const shop = kv.onDatabase("shop");
  await shop.set(["a"], 1);
  expect((await kv.get(["a"])).value).toBe(null);
  expect((await new Kv(Kv.partsOf(shop)).get(["a"])).value).toBe(1);
});

test.for<[KvMethod, (kv: Kv) => Promise<unknown>]>([
  ["get", (kv) => kv.get(["a"])],
  ["getMany", (kv) => kv.getMany([["a"]])],
  ["list", (kv) => kv.list({ prefix: [] }).next()],
  [
    "watch",
    (kv) =>
      kv
        .watch([["a"]])
        .getReader()
        .read(),
  ],
  ["set", (kv) => kv.set(["a"], 1)],
  ["delete", (kv) => kv.delete(["a"])],
  ["enqueue", (kv) => kv.enqueue("job")],
  ["commit", (kv) => kv.atomic().commit()],
  ["listDatabases", (kv) => kv.listDatabases()],
  ["dropDatabase", (kv) => kv.dropDatabase("shop")],
])("observer: sees the round trip of %s under that name", async ([method, call]) => {
  const { kv, calls } = openObservedKv();
  await call(kv);
  kv.close();
  expect(calls[0]?.method).toBe(method);
});

test("observer: learns that a list was read to its end, unless it had a limit", async () => {
  const { kv, calls } = openObservedKv();
  await Array.fromAsync(kv.list({ prefix: [] }, { batchSize: 7 }));
  await Array.fromAsync(kv.list({ prefix: [] }, { limit: 7 }));
  expect(calls.map(({ wholeList }) => wholeList)).toEqual([{ batchSize: 7 }, undefined]);
});

test("observer: learns that the bookmark was read, if it has that method", () => {
  const { kv, observer } = openObservedKv();
  const { bookmark } = kv;
  observer.bookmarkRead = vi.fn();
  expect(kv.bookmark).toBe(bookmark);
  expect(observer.bookmarkRead).toHaveBeenCalledExactlyOnceWith(bookmark);
});

test("listDatabases, dropDatabase: a failure is thrown with its code", async () => {
  const { kv, submitter } = openMemoryKv();
  vi.spyOn(submitter, "submit").mockResolvedValue(failedOutcome("unreachable", "connection refused"));
  await expect(kv.listDatabases()).rejects.toMatchObject({ code: "unreachable" });
  await expect(kv.dropDatabase("shop")).rejects.toMatchObject({ code: "unreachable" });
});

test("watch: accepts ten keys of the largest size, and refuses one key that is larger", () => {
  using kv = openMemoryKv().kv;
  // A string has two bytes of overhead.
  const largest = ["x".repeat(2_047)];
  expect(() => kv.watch(Array(10).fill(largest))).not.toThrow();
  expect(() => kv.watch([["a"], ["x".repeat(2_048)]])).toThrow(
    new TypeError("Key too large for read (max 2049 bytes)"),
  );
});

test.for([
  [{}, 2],
  [{ raw: true }, null],
] as const)("watch: with %o, a poll that finds no change is emitted only if raw", async ([options, second]) => {
  const { kv, submitter } = openMemoryKv();
  const absent = readOutcomeFrom("us-east4-a", { index: 1 });
  await kv.set(["a"], 2);
  vi.spyOn(submitter, "submit").mockResolvedValueOnce(absent).mockResolvedValueOnce(absent);
  const reader = kv.watch([["a"]], options).getReader();
  await reader.read();
  expect((await reader.read()).value?.[0].value).toBe(second);
  kv.close();
});

test("expireIn: counts from the backend's wall time, if it has one", async () => {
  const submitter = Object.assign(new MemorySubmitter(), { wallNowMs: () => 1_000 });
  await new Kv({ submitter, timeoutMs: 5_000 }).set(["a"], 1, { expireIn: 500 });
  expect(submitter.operations).toMatchObject([{ timesFromMs: 1_000 }]);
});

test("closeGracefully: checks its timeout, and suspends a virtual clock while it lets the last callers continue", async () => {
  const submitter = Object.assign(new MemorySubmitter(), { suspendTimeDuring: vi.fn() });
  const kv = new Kv({ submitter, timeoutMs: 5_000 });
  expect(() => kv.closeGracefully({ timeoutMs: 0 })).toThrow(TypeError);
  await Promise.all([kv.set(["a"], 1), kv.closeGracefully()]);
  expect(submitter.suspendTimeDuring).toHaveBeenCalledExactlyOnceWith(expect.any(Promise));
});

test("close: `await using` closes too, and then a watch and a listener are refused as in Deno", async () => {
  const { kv } = openMemoryKv();
  await kv[Symbol.asyncDispose]();
  expect(() => kv.watch([["a"]])).toThrow(BadResource);
  await expect(kv.listenQueue(() => {})).rejects.toThrow(new Error("Queue already closed"));
});
