// The two translations are shortcuts, so each must agree with the general path wherever it does not decline.
import { serialize } from "node:v8";
import { unicodeStrings } from "@kvorum/base/testing";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { v8Serializer } from "../values/v8-serializer.ts";
import { encodeJsonValue } from "./encode-json-value.ts";
import { parseJson } from "./parse-json.ts";
import { storedValueFromJson } from "./stored-json.ts";
import { translateFromJson } from "./translate-from-json.ts";
import { translateToJson } from "./translate-to-json.ts";

const RUNS = { numRuns: 1_000 };
const codeUnits = fc.array(fc.constantFrom(...'a"\\\n\0\x7fé\u07ff\u0800\uffff', "\ud83e", "\uded6"));
const strings = fc.oneof(
  fc.string(),
  fc.string({ minLength: 120, maxLength: 135 }),
  unicodeStrings(),
  codeUnits.map((units) => units.join("")),
);
const names = fc.oneof(fc.constantFrom("", "a", "b", "é", "я", "1", "0x", "$date", "$ref", "__proto__"), strings);
const numbers = fc.oneof(fc.nat(200), fc.integer(), fc.maxSafeInteger(), fc.double());
const { container: containers } = fc.letrec((tie) => ({
  value: fc.oneof(
    { depthSize: "small" },
    strings,
    numbers,
    fc.constantFrom(null, undefined, true, false),
    fc.oneof(fc.bigInt(), fc.date(), fc.uint8Array()),
    tie("container"),
  ),
  container: fc.oneof(
    fc.array(numbers),
    fc.array(tie("value"), { maxLength: 4 }),
    fc.dictionary(names, tie("value"), { maxKeys: 4, noNullPrototype: true }),
    fc.array(fc.tuple(tie("value"), tie("value")), { maxLength: 2 }).map((pairs) => new Map(pairs)),
    fc.array(tie("value"), { maxLength: 2 }).map((members) => new Set(members)),
  ),
}));

const textOf = (value: unknown): string => JSON.stringify(encodeJsonValue(value));

function expectSameBytes(text: string): void {
  const translated = translateFromJson(text, 0);
  if (translated !== undefined) {
    const expected = storedValueFromJson(parseJson(text.slice(0, translated.end)));
    expect([translated.value.encoding, [...translated.value.data]]).toEqual([expected.encoding, [...expected.data]]);
  }
}

test("translateToJson: gives the text of encodeJsonValue", () => {
  fc.assert(
    fc.property(containers, fc.constantFrom(serialize, v8Serializer.serialize), (value, write) => {
      expect([undefined, textOf(value)]).toContain(translateToJson(write(value)));
    }),
    RUNS,
  );
});

test("translateFromJson: gives the bytes of storedValueFromJson, and accepts no text that parseJson refuses", () => {
  const insertions = fc.constantFrom("", ...' ,:"\\{}[]0-.e\t', '"a":1,', "00000000000000001");
  fc.assert(
    fc.property(containers.map(textOf), fc.nat(), fc.nat(1), insertions, (text, position, removed, inserted) => {
      const at = position % text.length;
      expectSameBytes(text);
      expectSameBytes(text.slice(0, at) + inserted + text.slice(at + removed));
    }),
    RUNS,
  );
});

test("both translate common values", () => {
  const value = {
    id: 7,
    name: 'Чай "1"\n',
    at: new Date(0),
    n: 1n,
    geo: [1, 2.5],
    items: [{ id: -1, ok: true }, null],
  };
  const data = v8Serializer.serialize(value);
  expect(translateToJson(data)).toBe(textOf(value));
  expect(translateFromJson(textOf(value), 0)?.value.data).toEqual(data);
  expect(translateFromJson('{"a": [1, 2], "b": ["c", {}]}', 0)).toBeDefined();
});

test.for([
  ["a repeated name", '{"a":1,"b":{"a":1},"a":2}'],
  ["a trailing comma", '["a",]'],
  ["an inexact integer", '{"a":12345678901234567890}'],
  ["a large value", `[${'"abcdefghijklmnopqrstuvwxyz",'.repeat(100)}"${"x".repeat(63_000)}"]`],
  ["a long array", JSON.stringify(new Array(128).fill("a"))],
])("translateFromJson: declines %s", ([, text = ""]) => {
  expect(translateFromJson(text, 0)).toBeUndefined();
});

test("translateToJson: declines a repeated name, and a value that an import would make too large", () => {
  const repeated = Buffer.from(v8Serializer.serialize({ a: 1, b: 2 }));
  repeated.write("a", repeated.indexOf("b"));
  expect(translateToJson(repeated)).toBeUndefined();
  expect(translateToJson(v8Serializer.serialize(new Array(10_000).fill(1)))).toBeUndefined();
});
