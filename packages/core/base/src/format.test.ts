import { expect, test } from "vitest";
import { formatCount, formatExactMs, formatNumber, formatRoughMs } from "./format.ts";

test("durations: two or three digits, in a readable unit", () => {
  expect([0.04, 1.23, 9.97, 86.4, 999.6, 1_449, 99_999, 200_000].map(formatRoughMs)).toEqual([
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

test("settings: exact, in the largest unit without a fraction", () => {
  expect([0, 250, 1_250, 60_000, 90_000, 129_600_000, 2_592_000_000].map(formatExactMs)).toEqual([
    "0 ms",
    "250 ms",
    "1.25 s",
    "1 minute",
    "90 s",
    "36 hours",
    "30 days",
  ]);
});

test("numbers: one that rounds up to 1 or 100 has the digits of its neighbors", () => {
  expect([0.994, 0.998, 1.001, 99.94, 99.97].map(formatNumber)).toEqual(["0.99", "1.0", "1.0", "99.9", "100"]);
});

test("counts: singular for one, plural for any other count", () => {
  expect([0, 1, 1200].map((count) => formatCount(count, "key"))).toEqual(["0 keys", "1 key", "1,200 keys"]);
  expect([1, 2].map((count) => formatCount(count, "entry", "entries"))).toEqual(["1 entry", "2 entries"]);
});
