import { crc32 } from "node:zlib";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { textInPieces } from "../testing/text-in-pieces.ts";
import { readRecords, STREAM_BEGINNING } from "./record-reader.ts";

const objects = fc.array(
  fc.dictionary(fc.string({ unit: "grapheme" }), fc.oneof(fc.string({ unit: "grapheme" }), fc.jsonValue())),
  { maxLength: 5 },
);

/** The same records as different tools write them. */
const LAYOUTS = {
  "a line each": (documents: readonly object[]) => documents.map((one) => `${JSON.stringify(one)}\n`).join(""),
  "spread over lines": (documents: readonly object[]) =>
    documents.map((one) => JSON.stringify(one, null, 2)).join("\n"),
  "one array": (documents: readonly object[]) => JSON.stringify(documents),
  "one array over lines, from Windows": (documents: readonly object[]) =>
    JSON.stringify(documents, null, "\t").replaceAll("\n", "\r\n"),
};

test.for(Object.entries(LAYOUTS))(
  "readRecords: %s, the records are the same however the bytes arrive",
  async ([, textOf]) =>
    await fc.assert(
      fc.property(objects, fc.array(fc.nat()), async (documents, cuts) => {
        const text = textOf(documents);
        const read = await Array.fromAsync(readRecords(textInPieces(text, cuts)));
        expect(read.map((record) => JSON.parse(record.text))).toEqual(JSON.parse(JSON.stringify(documents)));
        for (const { position } of read) {
          const before = Buffer.from(text).subarray(0, position.offset);
          expect([position.lines, position.checksum]).toEqual([
            before.toString().split("\n").length - 1,
            crc32(before),
          ]);
        }
      }),
    ),
);

test.for([
  '{"a":1}\r\n{"b":"}"}\n\n{"c":[{}]}\n',
  '[{"a":1},\n{"b":2}]\n',
  '{"a":1}\n{"b":2}{"c":3}\n{"d":4}\n',
  '{"a":1}\n{"b":{}\n}\n{\n"c":3}\n',
  '{"a":1} rest\n{"b":"}\n{"c":3}\n',
])("readRecords: a parser of lines changes neither the records nor their positions in %j", async (text) => {
  const scanned = await Array.fromAsync(readRecords(textInPieces(text)));
  const parsed = await Array.fromAsync(readRecords(textInPieces(text), STREAM_BEGINNING, JSON.parse));
  expect(parsed.map((record) => ({ ...record, parsed: undefined }))).toEqual(scanned);
  expect(parsed[0]?.parsed).toEqual({ a: 1 });
});

test("readRecords: resuming after any record yields the same remaining records", async () => {
  const text = JSON.stringify([{ a: 1 }, { b: 2 }, { c: 3 }], null, 1);
  const all = await Array.fromAsync(readRecords(textInPieces(text)));
  for (const [at, { position }] of all.entries()) {
    const rest = Buffer.from(text).subarray(position.offset).toString();
    expect(await Array.fromAsync(readRecords(textInPieces(rest), position))).toEqual(all.slice(at + 1));
  }
});

test("readRecords: a truncated record is flagged, and an unterminated array is rejected", async () => {
  const read = await Array.fromAsync(readRecords(textInPieces('{"a":1}\n{"b":')));
  expect(read.map(({ text, line, isWhole }) => [text, line, isWhole])).toEqual([
    ['{"a":1}', 1, true],
    ['{"b":', 2, false],
  ]);
  await expect(Array.fromAsync(readRecords(textInPieces('[{"a":1},\n')))).rejects.toThrow(/^line 2: .* is not closed/);
});

test("readRecords: a missing quote affects only its own line", async () => {
  const read = await Array.fromAsync(readRecords(textInPieces('{"a":"x}\n{"b":1}\n')));
  expect(read.map(({ text }) => text)).toEqual(['{"a":"x}\n', '{"b":1}']);
});

test("readRecords: invalid UTF-8 and an unterminated record are rejected with their line number", async () => {
  async function* endless(): AsyncGenerator<Uint8Array> {
    yield Buffer.from('{"a":1}\n{');
    for (;;) {
      yield new Uint8Array(1_000_000).fill(0x61);
    }
  }
  async function* latin1(): AsyncGenerator<Uint8Array> {
    yield Buffer.from('{"a":1}\n{\n"name":"Müller"}\n', "latin1");
  }
  await expect(Array.fromAsync(readRecords(endless()))).rejects.toThrow(/^line 2: .* the limit of 4194304 bytes/);
  await expect(Array.fromAsync(readRecords(latin1(), STREAM_BEGINNING))).rejects.toThrow("line 2: not UTF-8");
});
