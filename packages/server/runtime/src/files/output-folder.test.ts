import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { requireOutputFolder } from "./output-folder.ts";

function createFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), "kvorum-output-folder-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}

test("requireOutputFolder: accepts an existing or creatable directory, and leaves nothing behind", () => {
  const folder = createFolder();
  requireOutputFolder(folder);
  requireOutputFolder(join(folder, "reports", "mine"));
  expect(readdirSync(folder)).toEqual([]);
});

test("requireOutputFolder: rejects a file, and a directory under a file, with the reason", () => {
  const file = join(createFolder(), "file");
  writeFileSync(file, "");
  for (const path of [file, join(file, "reports", "mine")]) {
    expect(() => requireOutputFolder(path)).toThrow(
      expect.objectContaining({ code: "invalid_argument", cause: new Error(`${file} is not a folder`) }),
    );
  }
});

test("requireOutputFolder: rejects an unwritable location, also for root", ({ skip }) => {
  skip(process.platform !== "linux", "needs /proc");
  expect(() => requireOutputFolder("/proc/reports")).toThrow(expect.objectContaining({ code: "invalid_argument" }));
});
