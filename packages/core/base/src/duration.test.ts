import { expect, test } from "vitest";
import { findDurationMs, formatDuration } from "./duration.ts";

test.for([
  ["250ms", 250],
  ["1.5s", 1_500],
  ["0.0015s", 1.5],
  ["4.35s", 4_350],
  ["2m", 120_000],
  ["1m30s", 90_000],
  ["1m 30 s", 90_000],
  ["1h", 3_600_000],
  ["1d", 86_400_000],
] as const)("findDurationMs: %s is %d ms", ([text, durationMs]) => {
  expect(findDurationMs(text)).toBe(durationMs);
});

test.for(["", "5", "s", "-1s", "1e3s", "5 minutes", "1s and", "1,5s", "5S"])(
  "findDurationMs: %j is not a duration",
  (text) => {
    expect(findDurationMs(text)).toBeUndefined();
  },
);

test("formatDuration: the largest unit without a fraction", () => {
  expect([0, 1.5, 250, 1_500, 2_000, 90_000, 3_600_000].map(formatDuration)).toEqual([
    "0ms",
    "1.5ms",
    "250ms",
    "1500ms",
    "2s",
    "90s",
    "1h",
  ]);
});
