// V8's own serializer is the oracle.
import { deserialize, Serializer, serialize } from "node:v8";
import { fc, test } from "@fast-check/vitest";
import { expect } from "vitest";
import { UndecodableValue } from "./undecodable-value.ts";
import { v8Serializer } from "./v8-serializer.ts";

const RUNS = { numRuns: 500 };
const codeUnits = (max: number) =>
  fc.array(fc.nat(max), { size: "medium" }).map((units) => String.fromCharCode(...units));
const STRINGS = fc.oneof(codeUnits(0xff), codeUnits(0xffff));
const VALUES = fc.anything({
  key: fc.oneof(fc.string(), fc.nat().map(String), fc.constantFrom("__proto__", "4294967295", "01", "-0")),
  withBigInt: true,
  withBoxedValues: true,
  withDate: true,
  withMap: true,
  withNullPrototype: true,
  withSet: true,
  withSparseArray: true,
  withTypedArray: true,
  stringUnit: "binary",
});

function writtenByV8(value: unknown): Uint8Array {
  const serializer = new Serializer();
  serializer.writeHeader();
  serializer.writeValue(value);
  return new Uint8Array(serializer.releaseBuffer());
}

test.prop([VALUES], RUNS)("v8Serializer: V8 reads what it writes", (value) => {
  expect(deserialize(v8Serializer.serialize([value, value]))).toEqual(structuredClone([value, value]));
});

test.prop([VALUES], RUNS)("v8Serializer: it reads what V8 writes, also with Node's form of typed arrays", (value) => {
  for (const write of [writtenByV8, serialize]) {
    expect(v8Serializer.deserialize(write([value, value]))).toEqual(structuredClone([value, value]));
  }
});

test.prop([fc.oneof(STRINGS, fc.bigInt(), fc.date())], RUNS)(
  "v8Serializer: strings, bigints and dates have V8's bytes",
  (value) => {
    expect(v8Serializer.serialize(value)).toEqual(writtenByV8(value));
    expect(v8Serializer.deserialize(writtenByV8(value))).toEqual(value);
  },
);

test.prop([fc.jsonValue(), fc.nat()], RUNS)("v8Serializer: a truncated value is undecodable", (value, cut) => {
  const data = v8Serializer.serialize(value);
  expect(() => v8Serializer.deserialize(data.subarray(0, cut % data.length))).toThrow(UndecodableValue);
});

test.prop([fc.nat(100), fc.constantFrom("a", "é", "€", "\ud800"), fc.nat()], RUNS)(
  "v8Serializer: strings of every length around the limits of its loops have V8's bytes",
  (length, character, at) => {
    const units = Array.from({ length }, (_, i) => (i === at % length ? character.charCodeAt(0) : 0x41 + i));
    const text = String.fromCharCode(...units);
    expect(v8Serializer.serialize(text)).toEqual(writtenByV8(text));
    expect(v8Serializer.deserialize(writtenByV8({ [text]: text }))).toEqual({ [text]: text });
  },
);

test.prop([fc.nat()], { numRuns: 10 })("v8Serializer: more names than its cache holds are all read right", (first) => {
  const value = Object.fromEntries(Array.from({ length: 3000 }, (_, i) => [`k${(first + i).toString(36)}`, i]));
  const data = writtenByV8([value, { ...value }]);
  expect(JSON.stringify(v8Serializer.deserialize(data))).toBe(JSON.stringify([value, value]));
});

test.prop([fc.jsonValue(), fc.jsonValue()], RUNS)(
  "v8Serializer: written bytes are unaffected by later, nested and failed writes",
  (outer, inner) => {
    const earlier = v8Serializer.serialize(inner);
    expect(() => v8Serializer.serialize([outer, Symbol()])).toThrow("could not be cloned");
    const withGetter = v8Serializer.serialize({
      outer,
      get nested() {
        return deserialize(v8Serializer.serialize(inner));
      },
    });
    v8Serializer.serialize("x".repeat(withGetter.length));
    expect(deserialize(earlier)).toEqual(structuredClone(inner));
    expect(deserialize(withGetter)).toEqual(structuredClone({ outer, nested: inner }));
  },
);
