import { expect, test } from "vitest";
import { formatDuration, formatTime } from "./format.ts";

test("durations: two or three digits, in a readable unit", () => {
  expect([0.04, 1.23, 9.97, 86.4, 999.6, 1_449, 99_999, 200_000].map(formatDuration)).toEqual([
    "0 ms",
    "1.2 ms",
    "10 ms",
    "86 ms",
    "1 s",
    "1.4 s",
    "2 min",
    "3 min",
  ]);
});

test("moments: minutes, seconds and hundredths since the start", () => {
  expect([0, 7_254.9, 59_999.9, 60_000, 754_320].map(formatTime)).toEqual([
    "0:00.00",
    "0:07.25",
    "0:59.99",
    "1:00.00",
    "12:34.32",
  ]);
});
