import { KvU64 } from "@kvorum/keyspace";
import { expect, test } from "vitest";
import { parseKeyText, parseValueText } from "./parse-text.ts";

const invalidArgument = expect.objectContaining({ code: "invalid_argument" });

test("parseKeyText: takes every type of key part", () => {
  expect(parseKeyText('["user", 1, 2n, -3n, true, {"$bytes":"AQI="}, {"$bigint":"4"}]')).toEqual([
    "user",
    1,
    2n,
    -3n,
    true,
    new Uint8Array([1, 2]),
    4n,
  ]);
});

test("parseKeyText: leaves what looks like a bigint alone inside a string", () => {
  expect(parseKeyText('["1n", "say \\"2n\\"", 3n]')).toEqual(["1n", 'say "2n"', 3n]);
});

test.each(['"user"', "user", "[null]", '[["nested"]]', '[{"$u64":"1"}]', "[1.5n]", "", '{"$bytes":"AQ=="}'])(
  "parseKeyText: %s is refused",
  (text) => {
    expect(() => parseKeyText(text)).toThrow(invalidArgument);
  },
);

test("parseValueText: JSON, bigint literals and typed forms", () => {
  expect(parseValueText('{"name":"Ada","born":1815n}')).toEqual({ name: "Ada", born: 1815n });
  expect(parseValueText('{"$u64":"7"}')).toEqual(new KvU64(7n));
  expect(parseValueText("7n")).toBe(7n);
});

test("parseValueText: an unquoted string is refused with an example", () => {
  const remedy = expect.stringContaining(`'"Ada"' for a string`);
  const message = "cannot read the value Ada: Ada has no quotes";
  expect(() => parseValueText("Ada")).toThrow(expect.objectContaining({ message, remedy }));
});

test.each<[string, unknown]>([
  ["{ name: 'Ada', tags: ['a',], }", { name: "Ada", tags: ["a"] }],
  [
    'Map(1) { "a" => 1, "b" => Uint8Array(1) [ 2 ] }',
    new Map<string, unknown>([
      ["a", 1],
      ["b", new Uint8Array([2])],
    ]),
  ],
  ["[Deno.KvU64 { value: 7n }, KvU64 [Deno.KvU64] { value: 8n }]", [new KvU64(7n), new KvU64(8n)]],
  ["[new Date('2026-01-31'), new Set([1]), new Deno.KvU64(7n)]", [new Date("2026-01-31"), new Set([1]), new KvU64(7n)]],
  [`[{ $bigint: '1' }, {"$bigint": '1'}, { '$bigint': '1' }]`, [1n, 1n, { $bigint: "1" }]],
  ['{"$map":[[1n,2]]}', new Map([[1n, 2]])],
])("parseValueText: reads %s", (text, value) => {
  expect(parseValueText(text)).toStrictEqual(value);
});

test.each([
  ...["process.exit(1)", "1 + 1", "new Function('1')", "{ get a() { return 1 } }", "{ a }", "{ [a]: 1 }", "[...[1]]"],
  // biome-ignore lint/suspicious/noTemplateCurlyInString: the placeholder is the input
  ...["`${1}`", "1), (2", "1); (2", "1) // ", "-'1'", "() => 1", "new Uint8Array(3)", "Map(1) { 1 }"],
  ...["{ a: 1, 'a': 2 }", "{ id: 1234567890123456789 }", "[1n, 1e999]", "0x0102", "010", "Uint8Array(1) [ 256 ]"],
  ...["2026-02-30T00:00:00.000Z", "2026-01-31", "new KvU64(-1n)", "BigInt64Array(1) [ 1 ]"],
  `${"[".repeat(20_000)}1n${"]".repeat(20_000)}`,
])("parseValueText: case %# is code, or would be changed, and is refused", (text) => {
  expect(() => parseValueText(text)).toThrow(invalidArgument);
});
