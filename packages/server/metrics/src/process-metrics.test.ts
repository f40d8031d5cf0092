import { Registry, Summary } from "@prometheus-io/client";
import { expect, onTestFinished, test, vi } from "vitest";
import { registerProcess } from "./process-metrics.ts";

test("process metrics: the delay's p99 is the only series of the event loop, and is measured", async () => {
  const registry = new Registry();
  registerProcess(registry);
  const scrape = await registry.metrics();
  expect(scrape.match(/^nodejs_eventloop_\w+/gm)).toEqual(["nodejs_eventloop_lag_p99_seconds"]);
  expect(scrape).toMatch(/^process_cpu_seconds_total .*^nodejs_heap_size_used_bytes /ms);
  const p99 = async () => (await registry.getSingleMetric("nodejs_eventloop_lag_p99_seconds")?.get())?.values[0]?.value;
  await expect.poll(p99, { timeout: 20_000 }).toSatisfy((seconds: number) => seconds > 0.001 && seconds < 20);
});

test("process metrics: no interval of a day's pause is recorded afterwards", () => {
  vi.useFakeTimers({ toFake: ["setInterval", "hrtime"] });
  onTestFinished(() => void vi.useRealTimers());
  using observe = vi.spyOn(Summary.prototype, "observe").mockImplementation(() => {});
  registerProcess(new Registry());
  vi.advanceTimersByTime(86_400_000);
  expect(observe).not.toHaveBeenCalled();
});
