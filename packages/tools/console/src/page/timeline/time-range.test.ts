import { expect, test } from "vitest";
import { reachOf, shareOf, timeRangeTo } from "./time-range.ts";

test("axis of time: extends past the present, and stays fixed for a while", () => {
  expect([0, 9_999, 10_001, 14_000, 49_000, 51_000, 3_600_000].map((endMs) => reachOf({ endMs }))).toEqual([
    10_000, 10_000, 15_000, 15_000, 50_000, 60_000, 3_840_000,
  ]);
});

test("axis of time: the playground shows its whole history, a live cluster its last minutes", () => {
  expect(timeRangeTo(3_840_000, { isVirtual: true })).toEqual({ fromMs: 0, toMs: 3_840_000 });
  expect(timeRangeTo(3_840_000, { isVirtual: false })).toEqual({ fromMs: 3_540_000, toMs: 3_840_000 });
});

test("axis of time: earlier times are clamped to its start", () => {
  expect([0, 100, 150, 200].map((atMs) => shareOf(atMs, { fromMs: 100, toMs: 200 }))).toEqual([0, 0, 0.5, 1]);
});
