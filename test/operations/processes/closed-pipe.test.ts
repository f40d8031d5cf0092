// The exit code of a command whose reader has closed the pipe, as `| head` does.
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { Workplace } from "../../support/kvorum.ts";
import { resultOf } from "../../support/run-process.ts";

const STORE = ["--embedded", "store"];

async function exitCodeUnread(workplace: Workplace, ...words: readonly string[]): Promise<number | null> {
  const child = workplace.start(...words);
  child.stdout?.destroy();
  return (await resultOf(child)).exitCode;
}

function writeRecords({ directory }: Workplace, header = ""): void {
  const lines = Array.from({ length: 5_000 }, (_, i) => `{"key":[${i}],"value":1}\n`);
  writeFileSync(join(directory, "all.ndjson"), header + lines.join(""));
}

test("a closed pipe does not hide a failed verification, a truncated input or an unfinished export", async () => {
  await using workplace = new Workplace();
  mkdirSync(join(workplace.directory, "archive"));
  writeRecords(workplace, '{"kvorum":"records","version":1,"database":""}\n');
  expect([
    await exitCodeUnread(workplace, "archive", "verify", "archive"),
    await exitCodeUnread(workplace, "import", "all.ndjson", ...STORE),
    await exitCodeUnread(workplace, "export", ...STORE),
  ]).toEqual([1, 1, 1]);
});

test("a closed pipe does not fail a complete import, an export to a file or a list", async () => {
  await using workplace = new Workplace();
  writeRecords(workplace);
  expect([
    await exitCodeUnread(workplace, "import", "all.ndjson", ...STORE),
    await exitCodeUnread(workplace, "export", "copy.ndjson", ...STORE),
    await exitCodeUnread(workplace, "list", "[]", ...STORE),
  ]).toEqual([0, 0, 0]);
});
