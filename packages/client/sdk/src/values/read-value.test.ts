// Values nested deeper than V8 can read are read completely, but never written.
import { execFileSync } from "node:child_process";
import { deserialize, Serializer } from "node:v8";
import { decodeValue, VALUE_DEPTH_MAX } from "@kvorum/keyspace";
import { expect, test } from "vitest";
import { v8Serializer } from "../index.ts";
import { openMemoryKv } from "../testing/open-memory-kv.ts";

function serialize(value: unknown): Uint8Array {
  const serializer = new Serializer();
  serializer.writeHeader();
  serializer.writeValue(value);
  return serializer.releaseBuffer();
}

function nested(levels: number): unknown {
  let value: unknown = "core";
  for (let i = 0; i < levels; i++) {
    value = [value];
  }
  return value;
}

/** The bytes of nested Sets, deeper than a serializer's stack allows. */
function setsInSets(levels: number): Uint8Array {
  return Buffer.concat([
    Buffer.from([0xff, 15]),
    Buffer.alloc(levels, "'"),
    Buffer.from("_"),
    Buffer.alloc(2 * levels, ",\u0001"),
  ]);
}

function createEveryKind() {
  const buffer = new ArrayBuffer(16);
  const shared = { name: "twice" };
  const value: Record<string, unknown> = {
    leaves: [
      undefined,
      null,
      true,
      false,
      1,
      -1,
      2 ** 31,
      0.5,
      -0,
      Number.NaN,
      "text",
      "€",
      -(2n ** 70n),
      new Date(5),
      /a.b/gi,
    ],
    boxes: [Object(1), Object(true), Object("text"), Object(7n)],
    views: [
      new Uint8Array(buffer, 2, 3),
      new DataView(buffer),
      new Float64Array(buffer, 8),
      buffer,
      Buffer.from("pooled"),
    ],
    after: shared,
    again: [shared, new Map<unknown, unknown>([[shared, new Set([1, shared])]])],
    // biome-ignore lint/suspicious/noSparseArray: a hole stays a hole
    holes: [1, , 3, ,],
    sparse: Object.assign([], { 7: "seven", name: "named" }),
    error: Object.assign(new RangeError("too far", { cause: { shared } }), {
      stack: "RangeError: too far\n    at test",
    }),
    ["__proto__"]: "a member",
  };
  value.self = value;
  return value;
}

/**
 * V8 writes a string in the width in which it holds it. It holds a name in two bytes per character if a regular
 * expression of any earlier test has a group of that name. A new process without a compile cache has no such names.
 */
function serializeInNewProcess(create: () => unknown): Uint8Array {
  const script = `const { Serializer } = require("node:v8"); process.stdout.write((${serialize})((${create})()));`;
  return execFileSync(process.execPath, ["--eval", script], { env: {} });
}

test("values: every kind of value decodes as in V8", () => {
  const data = serializeInNewProcess(createEveryKind);
  const read = v8Serializer.deserialize(data);
  expect(read).toStrictEqual(deserialize(data));
  const linesOf = (bytes: Uint8Array) =>
    Buffer.from(bytes)
      .toString("hex")
      .match(/.{1,64}/g);
  expect(linesOf(v8Serializer.serialize(read))).toEqual(linesOf(data));
  expect(linesOf(v8Serializer.serialize(deserialize(serialize(read))))).toEqual(linesOf(data));
});

test("values: nested as deep as allowed are written, one level more is refused with the limit", async () => {
  const { kv } = openMemoryKv();
  await kv.set(["deep"], nested(VALUE_DEPTH_MAX));
  expect((await kv.get(["deep"])).value).toEqual(nested(VALUE_DEPTH_MAX));
  for (const levels of [VALUE_DEPTH_MAX + 1, 60_000]) {
    const refusal = new TypeError("Value nested too deep (max 1000 levels)");
    await expect(kv.set(["deep"], nested(levels))).rejects.toThrow(refusal);
    expect(() => kv.atomic().enqueue(nested(levels))).toThrow(refusal);
  }
});

test("values: what is stored is read however deep it is", () => {
  let value = decodeValue({ encoding: "v8", data: setsInSets(21_000) }, v8Serializer);
  let levels = 0;
  for (; value instanceof Set; levels++) {
    [value] = value;
  }
  expect([levels, value]).toEqual([21_000, undefined]);
});
