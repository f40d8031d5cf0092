import { expect, test } from "vitest";
import { baselinesReport } from "./bench-report.ts";
import type { Rate } from "./closed-loop.ts";
import { IN_FLIGHT_LEVELS } from "./limits.ts";
import type { SideRounds } from "./side-by-side/measure-side-by-side.ts";

const rateOf = (perSecond: number): Rate => ({ perSecond, p50Ms: 1_000 / perSecond, p99Ms: 3_000 / perSecond });
const ratesOf = (...perSecond: readonly number[]): readonly Rate[] => perSecond.map(rateOf);

/** One round per level. */
const roundsOf = (...perSecond: readonly number[]): Pick<SideRounds, "levels" | "kvorum" | "peer"> => ({
  levels: IN_FLIGHT_LEVELS,
  kvorum: ratesOf(...perSecond).map((rate) => [rate]),
  peer: null,
});

const report = baselinesReport(
  [
    { operation: "set", name: "writes", ...roundsOf(1_000, 20_000, 30_000) },
    { operation: "get", name: "strong reads", ...roundsOf(2_000, 40_000, 50_000) },
    { operation: "get_eventual", name: "eventual reads", ...roundsOf(4_000, 80_000, 90_000) },
  ],
  {
    baselines: {
      fdatasync: rateOf(3_000),
      lmdbPuts: ratesOf(2_000, 40_000, 60_000),
      echo: {
        unary: ratesOf(1_500, 4_000, 5_000),
        messages: ratesOf(8_000, 100_000, 300_000),
        packed: ratesOf(1, 2, 3),
      },
    },
    skipped: [],
  },
);

test("baselinesReport: every result is compared with the baseline at the same concurrency", () => {
  expect(report.rows.find(({ name }) => name === "writes, 64 in flight")).toEqual({
    name: "writes, 64 in flight",
    unit: "per s",
    value: 20_000,
    floor: 40_000,
    ratio: 0.5,
  });
  expect(report.rows.find(({ name }) => name === "eventual reads, 256 in flight")).toMatchObject({
    floor: 300_000,
    ratio: 0.3,
  });
  expect(report.rows.find(({ name }) => name === "strong reads, 1 in flight, p50")).toMatchObject({
    unit: "ms",
    value: 0.5,
    floor: 0.125,
    ratio: 4,
  });
});

test("baselinesReport: names are unique, and baselines are separate rows without a ratio", () => {
  const names = report.rows.map(({ name }) => name);
  expect(new Set(names).size).toBe(names.length);
  expect(names).toHaveLength(27 + 1 + 12);
  for (const row of report.rows.filter(({ name }) => name.startsWith("floor: "))) {
    expect(row).toMatchObject({ floor: null, ratio: null });
  }
});
