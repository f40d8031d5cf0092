import { inspect } from "node:util";
import { deserialize, serialize } from "node:v8";
import { ByteWriter } from "@kvorum/base";
import { unicodeStrings } from "@kvorum/base/testing";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { v8Serializer } from "../values/v8-serializer.ts";
import { isInt32, writeDouble, writeTag } from "../values/write-primitive.ts";
import { parseJson } from "./parse-json.ts";
import { storedValueFromJson, storedValueToJsonText } from "./stored-json.ts";

const strings = fc.oneof(fc.string(), unicodeStrings());
const { value: plainValues } = fc.letrec((tie) => ({
  value: fc.oneof(
    { depthSize: "small" },
    strings,
    fc.oneof(fc.nat(20), fc.integer(), fc.nat(0xffff_ffff), fc.double()),
    fc.oneof(fc.constantFrom(null, undefined, true, false), fc.bigInt(), fc.date({ noInvalidDate: true })),
    fc.array(tie("value"), { maxLength: 4 }),
    fc.dictionary(fc.constantFrom("a", "é", "я", "2", "4000000000", "$date", "__proto__"), tie("value"), {
      maxKeys: 3,
      noNullPrototype: true,
    }),
    fc.array(tie("value"), { maxLength: 3 }).map((members) => new Map(members.entries())),
  ),
}));

/** Takes the next choice among the encodings that V8 reads as one value. */
type Choose = <T>(...options: readonly T[]) => T;

function encodeVariant(value: unknown, choices: readonly number[]): Uint8Array {
  let taken = 0;
  const choose: Choose = (...options) => options[(choices[taken++ % choices.length] ?? 0) % options.length] as never;
  const writer = new ByteWriter();
  writer.raw(Uint8Array.of(0xff, choose(15, 16)));
  writeVariant(writer, value, choose);
  return writer.take();
}

function writeVariant(writer: ByteWriter, value: unknown, choose: Choose): void {
  const writeAll = (parts: readonly unknown[]): void => {
    for (const part of parts) {
      writeVariant(writer, part, choose);
    }
  };
  const withKeys = (object: object): unknown[] =>
    Object.entries(object).flatMap(([name, member]) => [/^\d+$/.test(name) ? Number(name) : name, member]);
  if (typeof value === "string") {
    const isLatin1 = Buffer.from(value, "latin1").toString("latin1") === value;
    const [tag, encoding] = choose<[string, BufferEncoding]>(
      ["c", "utf16le"],
      ["S", "utf8"],
      isLatin1 ? ['"', "latin1"] : ["c", "utf16le"],
    );
    writer.raw(new Uint8Array(choose(0, 1)));
    writeTag(writer, tag);
    writer.bytes(Buffer.from(value, encoding));
  } else if (typeof value === "number" && choose(true, false, false)) {
    writeDouble(writer, "N", value);
  } else if (typeof value === "number" && isInt32(value) && value >= 0 && choose(true, false)) {
    writeTag(writer, "U", value);
  } else if (Array.isArray(value)) {
    const isSparse = choose(true, false);
    writeTag(writer, isSparse ? "a" : "A", value.length);
    writeAll(isSparse ? withKeys(value) : value);
    writeTag(writer, isSparse ? "@" : "$", isSparse ? value.length : 0);
    writer.varint(value.length);
  } else if (value instanceof Map) {
    writeTag(writer, ";");
    writeAll([...value].flat());
    writeTag(writer, ":", 2 * value.size);
  } else if (typeof value === "object" && value !== null && !(value instanceof Date)) {
    writeTag(writer, "o");
    writeAll(withKeys(value));
    writeTag(writer, "{", Object.keys(value).length);
  } else {
    writer.raw(serialize(value).subarray(2));
  }
}

const exported = (data: Uint8Array): string => storedValueToJsonText({ encoding: "v8", data });
const imported = (text: string): Uint8Array => storedValueFromJson(parseJson(text)).data;
/** As V8 itself reads it, with the order of members and the sign of zero. Node knows only version 15. */
const asRead = (data: Uint8Array): string =>
  inspect(deserialize(Uint8Array.of(0xff, 15, ...data.subarray(2))), { depth: null });

test("storedValueToJsonText: a plain value has one readable text in all of V8's encodings, and imports as an equal value", () => {
  fc.assert(
    fc.property(plainValues, fc.array(fc.nat(), { minLength: 20 }), (value, choices) => {
      const data = encodeVariant(value, choices);
      const text = exported(data);
      expect(text).not.toContain('{"$v8":');
      expect(text).toBe(exported(serialize(value)));
      expect(asRead(imported(text))).toBe(asRead(data));
    }),
    { numRuns: 1_000 },
  );
});

test("storedValueToJsonText: a Uint8Array of node:v8 is readable, and so is the rest of a value with a RegExp", () => {
  expect(exported(serialize({ a: Uint8Array.of(1) }))).toBe('{"a":{"$bytes":"AQ=="}}');
  expect(exported(serialize({ a: new Array(2).fill(1), b: /x/ }))).toMatch(/^\{"a":\[1,1\],"b":\{"\$v8":/);
});

const shared = { a: 1 };
const date = new Date(0);

test.for<[string, Uint8Array]>([
  ["a hole", serialize(Object.assign([], { 0: 1, 2: 3 }))],
  ["a hole at the end", serialize(new Array(1))],
  ["a hole and a named element", serialize(Object.assign([], { 1: 1, name: 2 }))],
  ["a named element", serialize(Object.assign([1], { name: 2 }))],
  ["a shared object", serialize([shared, shared])],
  ["a shared date", serialize([date, date])],
  ["a Buffer", serialize({ a: Buffer.from("a") })],
  ["a part of a buffer", v8Serializer.serialize({ a: new Uint8Array(4).subarray(1) })],
  ["bytes that an import would store in another encoding", v8Serializer.serialize(Uint8Array.of(1))],
  ["a boxed number", serialize(Object(1))],
])("storedValueToJsonText: %s keeps its bytes", ([, data]) => {
  expect([...imported(exported(data))]).toEqual([...data]);
  expect(exported(data)).toMatch(/^\{"\$v8":/);
});
