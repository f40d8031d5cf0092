import { encodeValue, KvU64 } from "@kvorum/keyspace";
import { v8Serializer } from "@kvorum/sdk";
import { parseValueText } from "@kvorum/sdk/value-text";
import { expect, test } from "vitest";
import { valueText } from "./entry-text.ts";
import { findTypeChanges } from "./type-changes.ts";

const shared = { n: 1 };
const ring: { self?: unknown } = {};
ring.self = ring;

test.each<[string, unknown, unknown]>([
  ["value KvU64 bigint", new KvU64(1n), 1n],
  ["value.at Date string", { at: new Date(0) }, { at: "1970-01-01" }],
  ["value.ids[1] bigint number", { ids: [1n, 2n] }, { ids: [1n, 2] }],
  ['value.get("a") Uint8Array Array', new Map([["a", new Uint8Array(1)]]), new Map([["a", [0]]])],
  ["value.keys()[0] bigint number", new Map([[1n, 0]]), new Map([[1, 0]])],
  ["value[0] undefined null", new Set([undefined]), new Set([null])],
  ["value[1] shared reference copy", [shared, shared], [{ n: 1 }, { n: 1 }]],
])("findTypeChanges: reports %s", (expected, before, after) => {
  expect(findTypeChanges({ before, after }).map(({ path, from, to }) => `${path} ${from} ${to}`)).toEqual([expected]);
});

test("findTypeChanges: new contents, added members and removed members are not type changes", () => {
  expect(findTypeChanges({ before: { a: 1, b: [1n], c: "" }, after: { a: 2, b: [2n, "x"], d: 0 } })).toEqual([]);
});

test.each<[unknown]>([
  [new KvU64(7n)],
  [undefined],
  ['7n \uFFFD \ud800 \r\n {\n "$date": 1\n}'],
  [
    {
      zero: -0,
      large: 2 ** 63,
      nan: Number.NaN,
      lookalike: { $date: "x" },
      pattern: /a/g,
      floats: new Float32Array(2),
    },
  ],
  [ring],
])("valueText: the editor's text parses back to the same value (%#)", (before) => {
  const after = parseValueText(valueText(encodeValue(before, v8Serializer)));
  expect(after).toStrictEqual(before);
  expect(findTypeChanges({ before, after })).toEqual([]);
});
