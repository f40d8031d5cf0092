import { expect, onTestFinished, test, vi } from "vitest";
import { pause } from "../closed-loop.ts";
import { WARM_TASK_OPERATIONS } from "../limits.ts";
import type { StoreTask } from "../store-task.ts";
import { measureSideBySide } from "./measure-side-by-side.ts";

test("measureSideBySide: the faster client does not end its warm-up ahead of the slower one", async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const finished: string[] = [];
  const clientOf = (name: string, taskMs: number) => ({
    async measure({ operationsMin }: StoreTask) {
      await pause(taskMs);
      if (operationsMin === WARM_TASK_OPERATIONS) {
        finished.push(name);
      }
      return { perSecond: 1, p50Ms: 1, p99Ms: 1 };
    },
  });
  const measured = measureSideBySide({
    operations: [{ operation: "set", name: "set" }],
    levels: [1],
    plan: { warmupMs: 1, windowMs: 1, rounds: 1, warmOperations: { alone: 3 * WARM_TASK_OPERATIONS, together: 0 } },
    kvorum: clientOf("fast", 1_000),
    peer: clientOf("slow", 5_000),
    onProgress: () => {},
  });
  await vi.runAllTimersAsync();
  await measured;
  expect(finished).toEqual(["fast", "slow", "fast", "slow", "fast", "slow"]);
});
