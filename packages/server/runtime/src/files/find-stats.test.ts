import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";

test("findStats: an import after a pipe was examined still follows symbolic links", ({ skip }) => {
  skip(process.platform === "win32", "there is no /dev/stdin");
  const directory = realpathSync(mkdtempSync(join(tmpdir(), "kvorum-find-stats-")));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  mkdirSync(join(directory, "real"));
  symlinkSync("real", join(directory, "link"));
  writeFileSync(join(directory, "real", "late.mjs"), "console.log(import.meta.dirname);");
  writeFileSync(
    join(directory, "main.mjs"),
    `import { findStats } from "${new URL("./find-stats.ts", import.meta.url)}";
    findStats("/dev/stdin");
    await import("./link/late.mjs");`,
  );
  const { stdout } = spawnSync(process.execPath, [join(directory, "main.mjs")], { input: "", encoding: "utf8" });
  expect(stdout.trim()).toBe(join(directory, "real"));
});
