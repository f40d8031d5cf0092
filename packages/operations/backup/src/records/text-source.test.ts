import { expect, test } from "vitest";
import { textInPieces } from "../testing/text-in-pieces.ts";
import { TEXT_BEGINNING, type TextSourceSummary, textSource } from "./text-source.ts";

const HEADER = '{"kvorum":"records","version":1,"database":""}';
const record = (n: number): string => `{"key":[${n}],"value":${n}}`;

async function read(...lines: readonly string[]): Promise<TextSourceSummary> {
  const summary: TextSourceSummary = { records: 0, form: "plain" };
  await Array.fromAsync(textSource(textInPieces(lines.join("\n")), TEXT_BEGINNING, summary));
  return summary;
}

test("textSource: an export is whole with its end marker and cut without; headerless lines are plain", async () => {
  expect(await read(HEADER, record(1), record(2), '{"end":{"records":2}}')).toEqual({ records: 2, form: "whole" });
  expect(await read(HEADER, record(1))).toEqual({ records: 1, form: "cut" });
  expect(await read(record(1), "", record(2))).toEqual({ records: 2, form: "plain" });
});

test("textSource: a misplaced line is rejected with its line number", async () => {
  await expect(read(HEADER, HEADER)).rejects.toThrow(/^line 2: it is a second header/);
  await expect(read(HEADER, '{"end":{"records":0}}', record(1))).rejects.toThrow(/^line 3: it comes after the end/);
  await expect(read(HEADER, record(1), '{"end":{"records":2}}')).rejects.toThrow(/^line 3: .* 2 records, found 1/);
  await expect(read(record(1), "", "nonsense", "")).rejects.toThrow(/^line 3: not a record in JSON: nonsense$/);
});

test("textSource: a value nested too deeply is rejected with its line number", async () => {
  const nested = (open: string, close: string): string => `${open.repeat(50_000)}${close.repeat(50_000)}`;
  const long = 1_234_567_890_123_456;
  for (const line of [
    `{"key":[${long}],"value":${nested("[", "]")}}`,
    `{"key":[{"type":"string","value":"a"}],"value":${nested('{"type":"Array","value":[', "]}")}}`,
  ]) {
    await expect(read(line)).rejects.toThrow("line 1: Value nested too deep (max 1000 levels)");
  }
});

test("textSource: after resuming, an export still needs its end marker, and headerless input does not", async () => {
  const goOn = async (hasHeader: boolean, ...lines: readonly string[]): Promise<string> => {
    const summary: TextSourceSummary = { records: 0, form: "plain" };
    const from = { ...TEXT_BEGINNING, offset: 100, lines: 3, records: 2, hasHeader };
    await Array.fromAsync(textSource(textInPieces(lines.join("\n")), from, summary));
    return summary.form;
  };
  expect(await goOn(false, record(3))).toBe("plain");
  expect(await goOn(true, record(3))).toBe("cut");
  expect(await goOn(true, record(3), '{"end":{"records":3}}')).toBe("whole");
});
