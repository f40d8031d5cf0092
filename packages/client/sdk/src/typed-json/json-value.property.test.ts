import { isDeepStrictEqual } from "node:util";
import { KvU64, VALUE_DEPTH_MAX } from "@kvorum/keyspace";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { v8Serializer } from "../values/v8-serializer.ts";
import { decodeJsonValue } from "./decode-json-value.ts";
import { encodeJsonValue } from "./encode-json-value.ts";
import type { Json } from "./json-form.ts";

const names = fc.oneof(fc.string(), fc.constantFrom("$bigint", "$bytes", "$object", "$map", "__proto__", "toString"));

const { value: values } = fc.letrec((tie) => ({
  value: fc.oneof(
    { depthSize: "small" },
    fc.string(),
    fc.boolean(),
    fc.constant(null),
    fc.constant(undefined),
    fc.double(),
    fc.bigInt(),
    fc.date({ noInvalidDate: true }),
    fc.uint8Array().map((bytes) => new Uint8Array(bytes)),
    fc.bigInt(0n, 0xffff_ffff_ffff_ffffn).map((value) => new KvU64(value)),
    fc.array(tie("value"), { maxLength: 4 }),
    fc.array(fc.tuple(names, tie("value")), { maxLength: 4 }).map((members) => Object.fromEntries(members)),
    fc.array(fc.tuple(tie("value"), tie("value")), { maxLength: 3 }).map((pairs) => new Map(pairs)),
    fc.array(tie("value"), { maxLength: 3 }).map((members) => new Set(members)),
  ),
}));

test("encodeJsonValue: a value of any type round-trips through JSON", async () => {
  await fc.assert(
    fc.property(values, (value) => {
      const document: Json = JSON.parse(JSON.stringify(encodeJsonValue(value)));
      return isDeepStrictEqual(decodeJsonValue(document), value);
    }),
  );
});

test("decodeJsonValue: a document of plain JSON is the value itself", async () => {
  const plain = fc.jsonValue().filter((document) => !JSON.stringify(document).includes('"$'));
  await fc.assert(fc.property(plain, (document) => isDeepStrictEqual(decodeJsonValue(document as Json), document)));
});

test("encodeJsonValue: a value that contains itself keeps its shape", () => {
  const ring: { self?: unknown } = {};
  ring.self = ring;
  const decoded = decodeJsonValue(encodeJsonValue(ring)) as { self?: unknown };
  expect(decoded.self).toBe(decoded);
});

test.each<[string, (member: unknown) => unknown]>([
  ["arrays", (member) => [member]],
  ["objects that look like forms", (member) => ({ $map: member })],
  ["Maps", (member) => new Map([[1, member]])],
])("encodeJsonValue: %s nested as deep as allowed go through JSON", (_name, around) => {
  let value: unknown = 1;
  for (let i = 0; i < VALUE_DEPTH_MAX; i++) {
    value = around(value);
  }
  const decoded = decodeJsonValue(JSON.parse(JSON.stringify(encodeJsonValue(value))));
  expect(v8Serializer.serialize(decoded)).toEqual(v8Serializer.serialize(value));
});

test("encodeJsonValue: a stored value beyond the depth limit is encoded as bytes", () => {
  const levels = 13_000;
  const begin = Buffer.concat([Buffer.from([0xff, 15]), Buffer.alloc(2 * levels, "A\u0001")]);
  const data = Buffer.concat([begin, Buffer.from("0"), Buffer.alloc(3 * levels, "$\0\u0001")]);
  expect(encodeJsonValue(v8Serializer.deserialize(data))).toEqual({ $v8: data.toString("base64") });
  expect(() => decodeJsonValue(JSON.parse("[".repeat(60_000) + "]".repeat(60_000)))).toThrow(/max 1000 levels/);
});

test("encodeJsonValue: types that only structured clone supports are encoded as bytes", () => {
  expect(decodeJsonValue(encodeJsonValue(/a+/gi))).toEqual(/a+/gi);
  expect(decodeJsonValue(encodeJsonValue(new Float32Array([1.5])))).toEqual(new Float32Array([1.5]));
  // biome-ignore lint/suspicious/noSparseArray: the hole is what this is about
  expect(1 in (decodeJsonValue(encodeJsonValue([1, , 3])) as object)).toBe(false);
});

test.each([
  ["2026-01-31", "2026-01-31T00:00:00.000Z"],
  ["2024-02-29", "2024-02-29T00:00:00.000Z"],
  ["0000-02-29", "0000-02-29T00:00:00.000Z"],
  ["-000004-02-29", "-000004-02-29T00:00:00.000Z"],
  ["2026-01-31T12:30Z", "2026-01-31T12:30:00.000Z"],
  ["2026-01-31 12:30:00.5+05:30", "2026-01-31T07:00:00.500Z"],
])("decodeJsonValue: the date %s is the instant %s", (text, instant) => {
  expect(decodeJsonValue({ $date: text })).toEqual(new Date(instant));
});

test.each([
  { $bigint: "one" },
  { $u64: "-1" },
  { $u64: "18446744073709551616" },
  { $bytes: "not base64!" },
  { $date: "yesterday" },
  { $date: "04.03.2024" },
  { $date: "2026-02-30" },
  { $date: "2100-02-29" },
  { $date: "0001-13-13" },
  { $date: "-000000-01-01" },
  { $date: "2026-01-31T12:30:00" },
  { $map: [["only a key"]] },
  { $set: {} },
  { $number: "12" },
  { $v8: "AAAA" },
  { $object: [] },
])("decodeJsonValue: $0 is refused", (document) => {
  expect(() => decodeJsonValue(document as Json)).toThrow(expect.objectContaining({ code: "invalid_argument" }));
});

test("encodeJsonValue: shared references that would expand exponentially are carried as bytes", () => {
  let value: unknown = 1;
  for (let i = 0; i < 40; i++) {
    value = [value, value];
  }
  expect(encodeJsonValue(value)).toEqual({ $v8: Buffer.from(v8Serializer.serialize(value)).toString("base64") });
});
