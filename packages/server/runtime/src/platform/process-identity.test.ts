import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { expect, test, vi } from "vitest";
import { livenessOf, readProcessIdentity, readScopedProcessIdentity } from "./process-identity.ts";
import { hasProcessTable } from "./process-table.ts";

const WAIT = { timeout: 60_000, interval: 1 };

test("livenessOf: this process is alive, and one with the same pid and another start time has ended", () => {
  const own = readProcessIdentity();
  expect(livenessOf(own)).toBe("alive");
  expect(livenessOf({ ...own, pid: 0 })).toBe("ended");
  if (own.startTicks !== null) {
    expect(livenessOf({ ...own, startTicks: "1" })).toBe("ended");
  }
});

test("livenessOf: a process of another boot or container is unknown", () => {
  const own = readScopedProcessIdentity();
  const others = [own, { ...own, bootId: "another" }, { ...own, pidScope: "another" }];
  expect(others.map(livenessOf)).toEqual(["alive", "unknown", "unknown"]);
});

test("livenessOf: a killed process has ended, even if its parent has not reaped it", async ({ skip }) => {
  skip(!hasProcessTable(), "needs /proc");
  // The shell execs a program that never reaps its child.
  const parent = spawn("sh", ["-c", "sleep 60 & echo $!; exec sleep 60"], { stdio: ["ignore", "pipe", "ignore"] });
  try {
    const [printed] = await once(parent.stdout, "data");
    const mark = { ...readProcessIdentity(), pid: Number(String(printed)), startTicks: null };
    expect(livenessOf(mark)).toBe("alive");
    // Until then it is still the shell, which would reap the child.
    await vi.waitUntil(() => readFileSync(`/proc/${parent.pid}/comm`, "utf8") === "sleep\n", WAIT);
    process.kill(mark.pid, "SIGKILL");
    await vi.waitUntil(() => /\) Z /.test(readFileSync(`/proc/${mark.pid}/stat`, "utf8")), WAIT);
    expect(livenessOf(mark)).toBe("ended");
  } finally {
    parent.kill("SIGKILL");
  }
});
