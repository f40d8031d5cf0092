import { uptime } from "node:os";
import { expect, test } from "vitest";
import { isThisBoot, readBootId } from "./boot-id.ts";
import { formatExport } from "./shell-syntax.ts";

test("isThisBoot: true for this boot's id and time, false for another's and for an unknown one", () => {
  const bootedAtMs = Math.round(Date.now() - uptime() * 1000);
  const ids = [readBootId(), `booted-at:${bootedAtMs - 1_000}`, `booted-at:${bootedAtMs - 60_000}`, "none", null];
  expect(ids.map(isThisBoot)).toEqual([true, true, false, false, false]);
});

test.each([
  ["linux", {}, "export A=b"],
  ["darwin", { SHELL: "/bin/zsh" }, "export A=b"],
  ["darwin", { SHELL: "/opt/homebrew/bin/fish" }, "set -gx A b"],
  ["win32", { SHELL: "C:\\Program Files\\Git\\usr\\bin\\bash.exe" }, "export A=b"],
  ["win32", { PSModulePath: "C:\\Program Files\\WindowsPowerShell\\Modules" }, 'set "A=b"'],
  ["win32", { PSModulePath: "C:\\Users\\x\\Documents\\PowerShell\\Modules;C:\\y" }, "$env:A = 'b'"],
] as const)("formatExport: on %s with %j the line is %s", (platform, variables, line) => {
  expect(formatExport({ name: "A", value: "b" }, variables, platform)).toBe(line);
});
