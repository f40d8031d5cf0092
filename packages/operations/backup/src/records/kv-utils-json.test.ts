import { decodeKey, decodeValue, KvU64 } from "@kvorum/keyspace";
import { v8Serializer } from "@kvorum/sdk";
import { expect, test } from "vitest";
import { parseRecordsLine } from "./record-line.ts";

/** The record of a line as @deno/kv-utils writes it, with this key and value. */
function read(key: readonly object[], value: object): readonly [unknown, unknown] {
  const line = parseRecordsLine(JSON.stringify({ key, value, versionstamp: "00000000000000070000" }));
  if (line.kind !== "record") {
    throw new Error(`a record was expected, found ${line.kind}`);
  }
  return [decodeKey(line.record.key), decodeValue(line.record.value, v8Serializer)];
}

const A = { type: "string", value: "a" };

test("formFromKvUtils: a key has the parts that it was exported with", () => {
  const parts = [
    A,
    { type: "number", value: 7 },
    { type: "number", value: "-Infinity" },
    { type: "bigint", value: "100" },
    { type: "boolean", value: true },
    { type: "Uint8Array", value: "-_8" },
  ];
  expect(read(parts, A)).toEqual([["a", 7, Number.NEGATIVE_INFINITY, 100n, true, new Uint8Array([0xfb, 0xff])], "a"]);
});

test.for([
  [{ type: "null", value: null }, null],
  [{ type: "undefined" }, undefined],
  [{ type: "KvU64", value: "7" }, new KvU64(7n)],
  [{ type: "Date", value: "2026-01-31T12:00:00.000Z" }, new Date(Date.UTC(2026, 0, 31, 12))],
  [{ type: "Array", value: [A] }, ["a"]],
  [{ type: "Set", value: [A] }, new Set(["a"])],
  [{ type: "Map", value: [[A, { type: "number", value: 1 }]] }, new Map([["a", 1]])],
  [{ type: "object", value: { $date: A } }, { $date: "a" }],
  [{ type: "RegExp", value: "/a\\/b/gi" }, /a\/b/gi],
  [{ type: "Float32Array", value: "AADAPw" }, new Float32Array([1.5])],
  [{ type: "ArrayBuffer", value: "AQID" }, new Uint8Array([1, 2, 3]).buffer],
  [{ type: "TypeError", value: { message: "no", cause: A } }, new TypeError("no", { cause: "a" })],
] as const)("formFromKvUtils: %j is the value that it was", ([document, value]) => {
  expect(read([A], document)[1]).toEqual(value);
});

test("formFromKvUtils: a value that does not match its type is rejected, naming the format", () => {
  expect(() => read([A], { type: "string", value: 1 })).toThrow("in the format of @deno/kv-utils");
  expect(() => read([A], { name: "Ada" })).toThrow("in the format of @deno/kv-utils");
});
