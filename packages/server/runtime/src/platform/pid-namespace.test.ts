import { spawnSync } from "node:child_process";
import { expect, test } from "vitest";
import { hasCertainlyExited, readPidNamespace } from "./pid-namespace.ts";

test("hasCertainlyExited: a free pid is proof only for a process of this system", () => {
  const { pid } = spawnSync(process.execPath, ["--version"]);
  const pidNamespace = readPidNamespace();
  expect(hasCertainlyExited({ pid, pidNamespace })).toBe(true);
  expect(hasCertainlyExited({ pid, pidNamespace: process.platform === "darwin" ? "win32" : "darwin" })).toBe(false);
  expect(hasCertainlyExited({ pid: process.pid, pidNamespace })).toBe(false);
  expect(hasCertainlyExited({ pid: process.pid, pidNamespace: null })).toBe(false);
});
