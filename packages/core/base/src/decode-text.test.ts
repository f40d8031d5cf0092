import { expect, test } from "vitest";
import { decodeText, findForeignLine } from "./decode-text.ts";

const TEXT = "name: müller\ntitle: Café ✅\n";

function utf16(text: string, isBigEndian: boolean): Uint8Array {
  const bytes = new Uint8Array(2 * text.length);
  const view = new DataView(bytes.buffer);
  for (let i = 0; i < text.length; i++) {
    view.setUint16(2 * i, text.charCodeAt(i), !isBigEndian);
  }
  return bytes;
}

const latin1 = (text: string): Uint8Array => Uint8Array.from(text, (letter) => letter.charCodeAt(0));

test.for([
  ["UTF-8", new TextEncoder().encode(TEXT)],
  ["UTF-8 with a byte-order mark", new TextEncoder().encode(`\uFEFF${TEXT}`)],
  ["UTF-16 of Windows", utf16(`\uFEFF${TEXT}`, false)],
  ["UTF-16 the other way round", utf16(`\uFEFF${TEXT}`, true)],
  ["UTF-16 without a mark", utf16(TEXT, false)],
  ["UTF-16 without a mark, the other way round", utf16(TEXT, true)],
  ["line ends of Windows", new TextEncoder().encode(TEXT.replaceAll("\n", "\r\n"))],
  ["line ends of old Macs", new TextEncoder().encode(TEXT.replaceAll("\n", "\r"))],
] as const)("decodeText: %s is the same text", ([, bytes]) => {
  expect(decodeText(bytes, "x.yaml")).toBe(TEXT);
});

test("decodeText: short and empty files are text", () => {
  expect([decodeText(new Uint8Array(), "x"), decodeText(latin1("a"), "x")]).toEqual(["", "a"]);
});

test("decodeText: reports a recognizable foreign encoding, and binary input", () => {
  expect(() => decodeText(latin1("name: x\ntitle: Müllers Café\n"), "x.yaml")).toThrow(
    /^x\.yaml:2:1: not UTF-8; as Windows-1252 .* reads: title: Müllers Café; save the file as UTF-8$/,
  );
  expect(() => decodeText(Uint8Array.of(0x89, 0x50, 0x0a, 0, 0), "x.png")).toThrow(/^x\.png:2:1: a zero byte/);
  expect(() => decodeText(Uint8Array.of(0xff, 0xfe, 0x41), "x")).toThrow(/^x:1:1: it starts like UTF-16/);
});

test("findForeignLine: shows a word deep in a long line with its context", () => {
  const { line, problem } = findForeignLine(latin1(`a\n${"x".repeat(5_000)} Café ${"y".repeat(5_000)}\n`)) ?? {};
  expect([line, problem]).toEqual([2, expect.stringMatching(/reads: x{20} Café y{22}; save/)]);
});
