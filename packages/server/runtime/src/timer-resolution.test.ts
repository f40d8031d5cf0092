import { expect, test } from "vitest";
import { measureCoarseTickMs } from "./timer-resolution.ts";

function measure(wakeAt: (dueAtMs: number, sample: number) => number) {
  let nowMs = 3;
  let samples = 0;
  return measureCoarseTickMs(
    () => nowMs,
    (durationMs) => {
      nowMs = wakeAt(nowMs + durationMs, samples++);
    },
  );
}

test("timer resolution: a tick of 15.6 ms is found", () => {
  expect(measure((dueAtMs) => Math.ceil(dueAtMs / 15.6) * 15.6)).toBeCloseTo(15.6);
});

test("timer resolution: a busy machine is not taken for a coarse one", () => {
  expect(measure((dueAtMs, sample) => dueAtMs + (sample === 7 ? 0.1 : 20))).toBeNull();
});
