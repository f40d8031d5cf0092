import { parseDatacenterId, parseRegion } from "@kvorum/base";
import type { KvEntry, KvProvenance } from "@kvorum/sdk";
import { expect, test } from "vitest";
import { createPaint } from "../output/paint.ts";
import { EntryLines, JsonEntries } from "./entry-printer.ts";

const provenance: KvProvenance = {
  region: parseRegion("us-east4"),
  datacenter: parseDatacenterId("us-east4-a"),
  versionstamp: "00000000000000090000",
  ageMs: 0,
  strong: true,
};
const entries: readonly KvEntry<unknown>[] = [
  { key: ["user", 1], value: { name: "Ada" }, versionstamp: "00000000000000070000", provenance },
  { key: ["user", 2n], value: 7n, versionstamp: "00000000000000080000", provenance },
];

test("JsonEntries: what is printed piece by piece is one document", () => {
  const printer = new JsonEntries();
  const text = entries.map((entry) => printer.entry(entry)).join("");
  expect(JSON.parse(text + printer.end({ count: 2, cursor: "c", provenance, bookmark: "0:9" }))).toEqual({
    entries: [
      { key: ["user", 1], value: { name: "Ada" }, versionstamp: "00000000000000070000" },
      { key: ["user", { $bigint: "2" }], value: { $bigint: "7" }, versionstamp: "00000000000000080000" },
    ],
    cursor: "c",
    provenance,
    bookmark: "0:9",
  });
  expect(new JsonEntries().end({ count: 0, cursor: "", provenance: null, bookmark: "0:9" })).toBe(
    '{"entries":[],"cursor":"","provenance":null,"bookmark":"0:9"}\n',
  );
});

test("EntryLines: prints a line per entry, then the count and the serving replica", () => {
  const printer = new EntryLines(createPaint(false));
  expect(entries.map((entry) => printer.entry(entry))).toEqual([
    "[ 'user', 1 ]  { name: 'Ada' }  00000000000000070000\n",
    "[ 'user', 2n ]  7n  00000000000000080000\n",
  ]);
  const end = { cursor: "", bookmark: "0:9" };
  expect(printer.end({ ...end, count: 2, provenance })).toBe("2 entries · strong read served by us-east4-a\n");
  expect(printer.end({ ...end, count: 0, provenance: null })).toBe("0 entries\n");
  expect(printer.end({ ...end, cursor: "AmE=", count: 2, provenance })).toMatch(
    /\nMore entries may exist: .* --cursor AmE=\n$/,
  );
});

test("an unknown age is named in text, and exceeds every threshold in JSON", () => {
  const end = { count: 1, cursor: "", bookmark: "0:9", provenance: { ...provenance, ageMs: Infinity, strong: false } };
  expect(new EntryLines(createPaint(false)).end(end)).toBe("1 entry · read at us-east4-a, of unknown age\n");
  expect(JSON.parse(new JsonEntries().end(end)).provenance.ageMs).toBe(Number.MAX_VALUE);
});
