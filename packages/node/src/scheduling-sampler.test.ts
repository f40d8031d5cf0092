import { expect, onTestFinished, test, vi } from "vitest";
import { SchedulingSampler } from "./scheduling-sampler.ts";

test.for([
  ["waited for a CPU", [0, 45], 30],
  ["blocked its own event loop", [0, 2], 2],
  ["runs on a system without the counter", [], 30],
] as const)("SchedulingSampler: a timer is 30 ms late in a node that %s", ([, queuedMs, expectedMs]) => {
  vi.useFakeTimers({ toFake: ["setTimeout"] });
  const now = vi.spyOn(performance, "now").mockReturnValue(0);
  onTestFinished(() => {
    now.mockRestore();
    vi.useRealTimers();
  });
  const counters = [...queuedMs];
  const sampler = new SchedulingSampler(() => counters.shift() ?? null);
  sampler.take();
  now.mockReturnValue(80.5);
  vi.advanceTimersToNextTimer();
  expect(sampler.take()).toEqual([expectedMs]);
  vi.advanceTimersByTime(60_000);
  expect(vi.getTimerCount()).toBe(0);
});
