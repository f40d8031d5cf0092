import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import type { Rate } from "../closed-loop.ts";
import { measure, startTask } from "./child-process.ts";

const folder = mkdtempSync(join(tmpdir(), "kvorum-bench-test-"));
const levels = [1, 64];
/** Processes start slowly on a busy machine. */
const timeoutMs = 60_000;

afterAll(() => rmSync(folder, { recursive: true }));

async function measureFloors(windowMs: number): Promise<readonly Rate[]> {
  const { signal } = new AbortController();
  const windows = { levels, warmupMs: 20, windowMs };
  const fdatasync = await measure({ kind: "fdatasync", folder, windowMs }, signal);
  const puts = await measure({ kind: "lmdb_puts", folder, ...windows }, signal);
  await using server = await startTask({ kind: "echo_server" }, signal);
  const echo = await measure({ kind: "echo", address: server.result, ...windows }, signal);
  for (const rates of [puts, echo.unary, echo.packed, echo.messages]) {
    expect(rates).toHaveLength(levels.length);
  }
  return [fdatasync, ...puts, ...echo.unary, ...echo.packed, ...echo.messages];
}

test("measure: every floor completes operations at every level", { timeout: 2 * timeoutMs }, async () => {
  const quick = await measureFloors(50);
  // On a busy machine a short window may end before its first operation.
  const rates = quick.every(({ perSecond }) => perSecond > 0) ? quick : await measureFloors(2_000);
  for (const { perSecond, p50Ms, p99Ms } of rates) {
    expect(perSecond).toBeGreaterThan(0);
    expect(p50Ms).toBeGreaterThan(0);
    expect(p99Ms).toBeGreaterThanOrEqual(p50Ms);
  }
});

test("measure: what fails in the child fails here, with its code", { timeout: timeoutMs }, async () => {
  const { signal } = new AbortController();
  const task = { kind: "fdatasync", folder: join(folder, "missing"), windowMs: 50 } as const;
  await expect(measure(task, signal)).rejects.toMatchObject({
    code: "internal",
    message: expect.stringMatching(/^measuring fdatasync failed: .*missing/),
  });
});

test("measure: an aborted measurement ends at once with the signal's reason", { timeout: timeoutMs }, async () => {
  const controller = new AbortController();
  const measuring = measure({ kind: "fdatasync", folder, windowMs: 60_000 }, controller.signal);
  controller.abort(new Error("interrupted"));
  await expect(measuring).rejects.toThrow("interrupted");
});
