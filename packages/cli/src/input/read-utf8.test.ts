import { Readable } from "node:stream";
import { gzipSync } from "node:zlib";
import { expect, test } from "vitest";
import { readUtf8, readUtf8Lines } from "./read-utf8.ts";

const TEXT = '{"key":["name"],"value":"Müller ✅"}\n';
const UTF16 = Buffer.from(`\uFEFF${TEXT}`, "utf16le");

/** Reads text from a stream that delivers a few bytes at a time. */
async function textOf(bytes: Uint8Array, pieceBytes = 5): Promise<string> {
  async function* pieces(): AsyncGenerator<Uint8Array> {
    for (let start = 0; start < bytes.length; start += pieceBytes) {
      yield bytes.subarray(start, start + pieceBytes);
    }
  }
  return Buffer.concat(await Array.fromAsync(readUtf8(pieces(), "x.ndjson"))).toString();
}

test.for([
  ["UTF-8", Buffer.from(TEXT)],
  ["UTF-8 with a byte-order mark", Buffer.from(`\uFEFF${TEXT}`)],
  ["UTF-16", UTF16],
  ["UTF-16, the other way round", Buffer.from(UTF16).swap16()],
  ["packed", gzipSync(TEXT)],
  ["packed UTF-16", gzipSync(UTF16)],
  ["packed in two parts", Buffer.concat([gzipSync(TEXT.slice(0, 9)), gzipSync(TEXT.slice(9))])],
] as const)("readUtf8: %s is the same text", async ([, bytes]) => {
  expect(await textOf(bytes)).toBe(TEXT);
});

test("readUtf8: empty input gives empty text", async () => {
  expect(await textOf(new Uint8Array())).toBe("");
});

test("readUtf8: truncated or non-text input gets a specific error", async () => {
  await expect(textOf(gzipSync(TEXT).subarray(0, 30))).rejects.toThrow(/^x\.ndjson cannot be decompressed/);
  await expect(textOf(UTF16.subarray(0, 41))).rejects.toThrow("x.ndjson: not UTF-8");
  await expect(textOf(Buffer.from("SQLite format 3\0 and more"))).rejects.toThrow(
    /^x\.ndjson is not text: it is a SQLite/,
  );
});

test("readUtf8Lines: yields each line once complete, and the last needs no newline", async () => {
  let given = 0;
  async function* typed(): AsyncGenerator<Uint8Array> {
    for (const text of ["\uFEFFone\r\n", "tw", "o\r", "\n\nfour"]) {
      given += 1;
      yield Buffer.from(text);
    }
  }
  const lines: (readonly [string, number])[] = [];
  for await (const line of readUtf8Lines(typed(), "standard input")) {
    lines.push([line, given]);
  }
  expect(lines).toEqual([
    ["one", 1],
    ["two", 4],
    ["", 4],
    ["four", 4],
  ]);
});

test("readUtf8Lines: another encoding is refused, so that no character is silently replaced", async () => {
  const lines = readUtf8Lines(Readable.from([Buffer.from("set name Müller\n", "latin1")]), "standard input");
  await expect(Array.fromAsync(lines)).rejects.toThrow("standard input: not UTF-8");
});
