import { spawn } from "node:child_process";
import { once } from "node:events";
import { expect, test } from "vitest";
import { findProcessInfo, hasProcessTable } from "./process-table.ts";

test("process table: a killed process has its command line until it is reported as ending", async ({ skip }) => {
  skip(!hasProcessTable(), "needs /proc");
  const commandLines = new Set();
  for (let i = 0; i < 20; i++) {
    const child = spawn("sh", ["-c", "echo; read line"]);
    await once(child.stdout, "data");
    let found = findProcessInfo(child.pid ?? 0);
    child.kill("SIGKILL");
    for (; found?.state === "running"; found = findProcessInfo(child.pid ?? 0)) {
      commandLines.add(found.commandLine);
    }
    await once(child, "exit");
  }
  expect([...commandLines]).toEqual(["sh -c echo; read line "]);
});
