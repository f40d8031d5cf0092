import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { LINGER_MS } from "./limits.ts";
import { OnDemandTask } from "./on-demand-task.ts";

beforeEach(() => {
  vi.useFakeTimers();
});
afterEach(() => {
  vi.useRealTimers();
});

/** What was begun and ended, in its order. */
function watched() {
  const steps: string[] = [];
  const task = new OnDemandTask(async (signal) => {
    steps.push("begins");
    await new Promise((resolve) => signal.addEventListener("abort", resolve));
    steps.push("ends");
  });
  return { task, steps };
}

test("task: it goes on while a page is loaded again, and ends a while after the last one has gone", async () => {
  const { task, steps } = watched();
  task.setWanted(true);
  task.setWanted(false);
  await vi.advanceTimersByTimeAsync(LINGER_MS - 1);
  task.setWanted(true);
  await vi.advanceTimersByTimeAsync(LINGER_MS);
  expect(steps).toEqual(["begins"]);
  task.setWanted(false);
  await vi.advanceTimersByTimeAsync(LINGER_MS);
  expect(steps).toEqual(["begins", "ends"]);
});

test("task: whoever comes after that finds it going on again", async () => {
  const { task, steps } = watched();
  task.setWanted(true);
  await vi.advanceTimersByTimeAsync(0);
  const ended = task.end();
  task.setWanted(true);
  await ended;
  await vi.advanceTimersByTimeAsync(0);
  expect(steps).toEqual(["begins", "ends", "begins"]);
  await task.end();
});
