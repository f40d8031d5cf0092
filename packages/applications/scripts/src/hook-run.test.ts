import { setImmediate } from "node:timers/promises";
import { outcomeOf } from "@kvorum/report";
import { expect, test } from "vitest";
import { HookRun } from "./hook-run.ts";

const RUNNING = new AbortController().signal;

test.for([
  ["returns", "passed", RUNNING, async () => {}],
  ["does not return in time", "failed", RUNNING, () => new Promise(() => {})],
  ["follows a stopped run", "inconclusive", AbortSignal.abort(), async () => {}],
] as const)("HookRun: a teardown that %s is %s", async ([, expected, ended, work]) => {
  const hook = new HookRun("teardown", { ended, calls: { ended: () => {} } });
  const clock = { nowMs: () => 0, sleepUntil: () => setImmediate() };
  await hook.run(work, { clock, timeoutMs: 1, host: { run: (_: unknown, task: () => unknown) => task() } } as never);
  expect(outcomeOf(hook.check)).toBe(expected);
});
