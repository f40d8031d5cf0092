import { unicodeStrings } from "@kvorum/base/testing";
import { KvU64 } from "@kvorum/keyspace";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { encodeJsonValue } from "../typed-json/index.ts";
import { formatKey, formatValue, formatValueInLine } from "./format-value.ts";
import { parseKeyText, parseValueText } from "./parse-text.ts";

/** Text that looks like notation must stay text. */
const NOTATION = ["'", '"', "`", "${", "\\", "\n", "/", "[", "}", ",", "=>", "1n", "\uFFFD", "Map(1) {", "[Object]"];
const wellFormed = fc.oneof(
  unicodeStrings(),
  fc.string({ unit: fc.constantFrom(...NOTATION, "... 2 more items", "2026-01-31T12:00:00.000Z"), maxLength: 30 }),
);
const strings = fc.oneof(wellFormed, fc.constant("\ud800"), fc.json({ maxDepth: 1 }));
const names = fc.oneof(strings, fc.constantFrom("$bigint", "$u64", "$object", "__proto__", "new", "1"));
const short = { maxLength: 12 };

const { value: nested } = fc.letrec((tie) => ({
  value: fc.oneof(
    { depthSize: "small" },
    fc.oneof(strings, fc.boolean(), fc.double(), fc.maxSafeInteger(), fc.bigInt(), fc.constantFrom(null, undefined)),
    fc.oneof(
      fc.date(),
      fc.constantFrom(/a'[/"]\/ {1,2}/giu, /=>/, Object("it's"), Object(-0), Object(1n), Object(true)),
      fc.uint8Array(short).map(({ buffer }) => buffer),
      ...[fc.uint8Array, fc.int16Array, fc.float32Array, fc.bigInt64Array].map((arrays) => arrays(short)),
    ),
    fc.array(tie("value"), { maxLength: 4 }),
    fc.sparseArray(tie("value"), { maxLength: 8, maxNumElements: 2 }),
    fc.array(fc.tuple(names, tie("value")), { maxLength: 3 }).map((members) => Object.fromEntries(members)),
    fc.array(fc.tuple(tie("value"), tie("value")), { maxLength: 3 }).map((pairs) => new Map(pairs)),
    fc.array(tie("value"), { maxLength: 3 }).map((members) => new Set(members)),
  ),
}));
/** A KvU64 is stored only as a whole value. */
const u64s = fc.bigInt(0n, 2n ** 64n - 1n).map((value) => new KvU64(value));
const values = fc.oneof({ arbitrary: nested, weight: 30 }, u64s);

test.each([formatValue, formatValueInLine])("%o: the printed text parses back to the same value", async (format) => {
  await fc.assert(
    fc.property(values, (value) => {
      expect(parseValueText(format(value))).toStrictEqual(value);
    }),
    { numRuns: 400 },
  );
});

test("formatKey: the printed key is one line, and parses back however long its parts are", async () => {
  const bytes = fc.uint8Array({ maxLength: 300, size: "max" });
  await fc.assert(
    fc.property(fc.array(fc.oneof(wellFormed, fc.double(), fc.bigInt(), fc.boolean(), bytes)), (key) => {
      expect(formatKey(key)).not.toContain("\n");
      expect(parseKeyText(formatKey(key))).toStrictEqual(key);
    }),
  );
});

test("parseValueText: JSON means what JSON.parse says, also inside a literal", async () => {
  await fc.assert(
    fc.property(fc.jsonValue(), (value) => {
      const text = JSON.stringify(encodeJsonValue(JSON.parse(JSON.stringify(value))));
      const expected = JSON.parse(JSON.stringify(value));
      expect([parseValueText(text), parseValueText(`[1n, ${text}]`)]).toEqual([expected, [1n, expected]]);
    }),
  );
});

const ring: Record<string, unknown> = {};
ring.self = ring;

test.each<[string, unknown]>([
  ["a long array", Array(101).fill(0)],
  ["many bytes", new Uint8Array(101)],
  ["a long ArrayBuffer", new ArrayBuffer(101)],
  ["a large Map", new Map(Array.from({ length: 101 }, (_, i) => [i, i]))],
  ["a long string in an object", { text: "a".repeat(10_001) }],
  ["a deep object", Array.from({ length: 10_000 }).reduce((inner) => ({ inner }), {})],
  ["a deep array", Array.from({ length: 200 }).reduce((inner) => [inner], [])],
  ["a cycle", ring],
])("parseValueText: %s is printed abbreviated, and that text is refused", (_name, value) => {
  for (const format of [formatValue, formatValueInLine]) {
    expect(() => parseValueText(format(value))).toThrow(/^the value is abbreviated at "/);
  }
});

test.each([new Error("a"), new DataView(new ArrayBuffer(1)), Object.assign([1], { extra: 2 }), new Array(1e6)])(
  "parseValueText: printed value %# has no literal, and the error points to --json",
  (value) => {
    const error = expect.objectContaining({ code: "invalid_argument", remedy: expect.stringContaining("--json") });
    expect(() => parseValueText(formatValue(value))).toThrow(error);
  },
);
