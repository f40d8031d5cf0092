// The guide's cronOnce, as written there, in three copies on one store. The test is their scheduler and their clocks.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { createPrng } from "@kvorum/base";
import { openKv } from "@kvorum/embedded";
import { createTestDirectory } from "@kvorum/runtime/testing";
import { expect, onTestFinished, test, vi } from "vitest";
import { stepsOf } from "../../repository/docs/page-steps.ts";
import { REPOSITORY_DIRECTORY } from "../../repository/tidy/source-files.ts";

const MINUTE_MS = 60_000;
const START_MS = Date.UTC(2027, 0, 1);

/** @returns a function that fires the job's handler in one copy, at a time of that copy's clock */
async function startCopies(job: () => unknown): Promise<(copy: number, atMs: number) => Promise<void>> {
  const guide = readFileSync(join(REPOSITORY_DIRECTORY, "docs/guides/leave-deno-deploy.md"), "utf8");
  const file = join(createTestDirectory(), "cron-once.mts");
  const recipe = stepsOf(guide).flatMap((step) => (step.kind === "save" ? [step.text] : []));
  // A Date of the module's own, so that the store keeps the real one.
  writeFileSync(file, `const { Date } = Deno;\n${recipe.join("")}`);
  const kv = await openKv(":memory:");
  const handlers: (() => Promise<void>)[] = [];
  let nowMs = 0;
  const cron = (...args: readonly [string, string, object, () => Promise<void>]) => handlers.push(args[3]);
  vi.stubGlobal("Deno", { openKv: () => kv, cron, Date: { now: () => nowMs } });
  onTestFinished(() => {
    vi.unstubAllGlobals();
    kv.close();
  });
  const { cronOnce } = await import(pathToFileURL(file).href);
  for (let copy = 0; copy < 3; copy++) {
    cronOnce("report", "* * * * *", job);
  }
  return async (copy, atMs) => {
    nowMs = START_MS + atMs;
    await handlers[copy]?.();
  };
}

test("cronOnce: each tick runs once, whether the copies fire together or seconds apart", async () => {
  const random = createPrng(1);
  let runs = 0;
  const fire = await startCopies(() => runs++);
  for (let tick = 1; tick <= 100; tick++) {
    const fired = [];
    for (const copy of [0, 1, 2]) {
      fired.push(fire(copy, tick * MINUTE_MS + random.integer(-1_000, 25_000)));
      await (random.float() < 0.5 ? fired.at(-1) : undefined);
    }
    await Promise.all(fired);
    expect(runs).toBe(tick);
  }
});

test("cronOnce: a failed job frees the next tick, and a copy that dies blocks the job for ten minutes", async () => {
  const died = Promise.withResolvers<void>();
  const job = vi.fn().mockRejectedValueOnce(new Error("failed"));
  job.mockImplementationOnce(() => new Promise(() => died.resolve()));
  const fire = await startCopies(job);
  await expect(fire(0, 0)).rejects.toThrow("failed");
  void fire(1, MINUTE_MS);
  await died.promise;
  await fire(2, 10 * MINUTE_MS);
  expect(job).toHaveBeenCalledTimes(2);
  await fire(2, 11 * MINUTE_MS);
  expect(job).toHaveBeenCalledTimes(3);
});
