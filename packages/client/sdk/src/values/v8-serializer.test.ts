// Values of every kind that Deno KV stores come back as they were; what cannot be cloned is refused.
import { runInNewContext } from "node:vm";
import { decodeValue } from "@kvorum/keyspace";
import { expect, test } from "vitest";
import { DataCloneError, KvU64, UndecodableValue, v8Codec, v8Serializer } from "../index.ts";
import { openMemoryKv } from "../testing/open-memory-kv.ts";

const loop: { self?: unknown } = {};
loop.self = loop;

const VALUES: readonly unknown[] = [
  undefined,
  null,
  true,
  "text with \0 and 😀",
  -0,
  Number.NaN,
  2 ** 53,
  -(10n ** 40n),
  new Date(1_700_000_000_000),
  new Date(Number.NaN),
  new Map<unknown, unknown>([[{ a: 1 }, new Set([1n])]]),
  /a.b/giu,
  new Uint8Array([1, 2, 3]),
  { nested: new Uint8Array([1]), floats: new Float64Array([1.5]), view: new DataView(new ArrayBuffer(2)) },
  new ArrayBuffer(3),
  // biome-ignore lint/suspicious/noSparseArray: a hole stays a hole
  [1, , 3],
  Object(1n),
  loop,
];

test("values: round-trip unchanged", async () => {
  const { kv } = openMemoryKv();
  for (const [i, value] of VALUES.entries()) {
    await kv.set(["value", i], value);
    expect((await kv.get(["value", i])).value).toEqual(value);
  }
});

test("values: an error keeps its kind, message and cause", async () => {
  const { kv } = openMemoryKv();
  await kv.set(["error"], new RangeError("too far", { cause: "speed" }));
  const { value } = await kv.get<RangeError>(["error"]);
  expect(value).toBeInstanceOf(RangeError);
  expect([value?.message, value?.cause]).toEqual(["too far", "speed"]);
});

test("values: what cannot be cloned is a DataCloneError, which is a TypeError as in Deno", async () => {
  const { kv } = openMemoryKv();
  const refused = [() => 1, Symbol("x"), new WeakMap(), { method() {} }, Promise.resolve(), new SharedArrayBuffer(1)];
  const key = await crypto.subtle.generateKey({ name: "HMAC", hash: "SHA-256" }, true, ["sign"]);
  const wasm = runInNewContext("new WebAssembly.Module(Uint8Array.of(0, 97, 115, 109, 1, 0, 0, 0))");
  const opaque = [key, wasm, { url: new URL("file:///a") }, new Headers(), new ReadableStream(), new Proxy({}, {})];
  for (const value of [...refused, ...opaque]) {
    const error: unknown = await kv.set(["a"], value).catch((reason: unknown) => reason);
    expect(error).toBeInstanceOf(TypeError);
    expect(error).toMatchObject({ name: "DataCloneError", message: expect.stringMatching(/ could not be cloned\.$/) });
    expect(() => kv.atomic().enqueue(value)).toThrow(DataCloneError);
  }
});

test("values: what Deno 2.8 and later writes in format 16 is read (denoland/deno#35118)", () => {
  const data = v8Serializer.serialize({ name: "Ada" });
  expect(data[1]).toBe(15);
  data[1] = 16;
  expect(decodeValue({ encoding: "v8", data }, v8Serializer)).toEqual({ name: "Ada" });
});

async function roundTrip<T>(value: T): Promise<T> {
  const { kv } = openMemoryKv();
  await kv.set(["value"], value);
  return (await kv.get(["value"])).value as T;
}

test("values: views of Node's Buffer pool are stored without the rest of the pool", async () => {
  const salt = Buffer.from("abcd", "hex");
  const view = new DataView(salt.buffer, salt.byteOffset, 2);
  const read = await roundTrip({ salt, view, again: new Set([salt]) });
  expect([read.salt, read.view].map(({ buffer }) => Buffer.from(buffer).toString("hex"))).toEqual(["abcd", "abcd"]);
  expect(read.again.has(read.salt)).toBe(true);
});

test("values: other views keep their buffer and offset, and whether they track its length", async () => {
  const buffer = new ArrayBuffer(4, { maxByteLength: 8 });
  const { fixed, tracking } = await roundTrip({
    fixed: new Uint8Array(buffer, 1, 3),
    tracking: new DataView(buffer, 2),
  });
  fixed.buffer.resize(8);
  expect([fixed.byteOffset, fixed.length, tracking.byteLength]).toEqual([1, 3, 6]);
});

test("values: a subclass of DOMException keeps its name and message, and an Error of that name stays an Error", async () => {
  class TaggedError extends DOMException {
    readonly [Symbol.toStringTag] = "QuotaExceededError";
  }
  const name = "QuotaExceededError";
  const read = await roundTrip([new TaggedError("full", name), Object.assign(new Error("other"), { name })]);
  expect(read.map((error) => [error instanceof DOMException, error.name, error.message])).toEqual([
    [true, name, "full"],
    [false, "Error", "other"],
  ]);
});

test("values: Blob, File and DOMException round-trip", async () => {
  const blob = new Blob(["tea"], { type: "text/plain" });
  const file = new File(["x".repeat(5000)], "a.txt", { lastModified: 7 });
  const read = await roundTrip({ blob, file, error: new DOMException("stop", "AbortError"), again: file });
  expect([await read.blob.text(), read.blob.type]).toEqual(["tea", "text/plain"]);
  expect([await read.file.text(), read.file.name, read.file.lastModified]).toEqual([await file.text(), "a.txt", 7]);
  expect(read.again).toBe(read.file);
  expect([read.error instanceof DOMException, read.error.name, read.error.message]).toEqual([
    true,
    "AbortError",
    "stop",
  ]);
  await expect(roundTrip(new Blob([new Uint8Array(100_000)]))).rejects.toThrow("Value too large");
});

test("values: those of another realm or library keep their type", async () => {
  const foreign = runInNewContext("[new Map([[1, /a/g]]), new Date(5), { bytes: Uint8Array.of(1) }]");
  expect(await roundTrip(foreign)).toStrictEqual([new Map([[1, /a/g]]), new Date(5), { bytes: Uint8Array.of(1) }]);
  expect(await roundTrip(runInNewContext("new Uint8Array(65536)"))).toHaveLength(65_536);
  expect(await roundTrip({ value: 5n, [Symbol.toStringTag]: "Deno.KvU64" })).toBeInstanceOf(KvU64);
  expect(await roundTrip({ value: 5n })).not.toBeInstanceOf(KvU64);
});

test("values: an undecodable one fails get(), does not stop list(), and can be copied", async () => {
  const { kv } = openMemoryKv();
  const bytes = Uint8Array.of(0xff, 15, 0x21);
  await kv.atomic().set(["a", 1], new UndecodableValue(bytes, "test")).set(["a", 2], "two").commit();
  const values = await Array.fromAsync(kv.list({ prefix: ["a"] }), ({ value }) => value);
  expect(values).toEqual([expect.any(UndecodableValue), "two"]);
  await kv.set(["copy"], values[0]);
  await expect(kv.get(["copy"])).rejects.toMatchObject({ code: "invalid_argument", bytes });
});

test("v8Codec: a Buffer takes only its own bytes", () => {
  const bytes = v8Codec.encodeV8({ salt: Buffer.from("ab") });
  expect(bytes.buffer.byteLength).toBeLessThan(32);
  expect(v8Codec.decodeV8(bytes)).toStrictEqual({ salt: Uint8Array.of(97, 98) });
});
