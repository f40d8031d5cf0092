import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { LINGER_MS } from "./limits.ts";
import { OnDemandTask } from "./on-demand-task.ts";

beforeEach(() => {
  vi.useFakeTimers();
});
afterEach(() => {
  vi.useRealTimers();
});

/** Records starts and stops, in order. */
function watched() {
  const steps: string[] = [];
  const task = new OnDemandTask(async (signal) => {
    steps.push("begins");
    await new Promise((resolve) => signal.addEventListener("abort", resolve));
    steps.push("ends");
  });
  return { task, steps };
}

test("task: keeps running during a page reload, and stops after a grace period once the last page has left", async () => {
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

test("task: restarts for a page that connects after that", async () => {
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
