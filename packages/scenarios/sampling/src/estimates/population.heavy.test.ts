import { createPrng } from "@kvorum/base";
import { medianOf } from "@kvorum/measurements";
import { expect, test } from "vitest";
import { type Block, Counters, type Gap, type Interval, lengthMsOf, type SteadyWindow } from "../load/sample.ts";
import { around } from "./estimate.ts";
import { matchWindows } from "./match-windows.ts";
import { type Modelled, Population, type Sample } from "./population.ts";

const BLOCK_MS = 500;
const WINDOW_MS = 10 * BLOCK_MS;
const RUN_MS = 1_000_000;
const UNBOUNDED = { low: 0, high: Infinity, spikeMs: 0 };

interface Design {
  /** Ascending; the first is 0. */
  readonly windowsAtMs: readonly number[];
  /** The value of the operation at that time. There are `perMs` operations per ms. */
  readonly valueAt: (atMs: number) => number;
  readonly perMs?: number;
  readonly loadAt?: (atMs: number) => number;
  readonly isBehindAt?: (atMs: number) => boolean;
  readonly drainingAtMs?: number;
  readonly modelled?: Modelled<Sample>;
}

function populationOf(design: Design) {
  const { windowsAtMs, valueAt, perMs = 0.1, loadAt = () => 1, isBehindAt, drainingAtMs, modelled } = design;
  const windows = windowsAtMs.map((fromMs): SteadyWindow => {
    const blocks = piecesOf({ fromMs, toMs: fromMs + WINDOW_MS }).map(
      (it): Block => ({
        ...it,
        clockFromMs: 0,
        counters: new Counters(),
        inFlight: 0,
        slowestMs: 0,
        isOverloaded: false,
      }),
    );
    const writeCost = { overheadBytes: 0, errorBytes: 0, entries: 1 };
    const load = [loadAt(fromMs + WINDOW_MS / 2)];
    return {
      fromMs,
      toMs: fromMs + WINDOW_MS,
      blocks,
      period: 1,
      load,
      successes: new Map(),
      writeCost,
      overloadedRegions: [],
    };
  });
  const gaps = windows.map((window, i): Gap => {
    const gap = { fromMs: window.toMs, toMs: windows[i + 1]?.fromMs ?? RUN_MS };
    const parts = piecesOf(gap).map((it) => ({ ...it, window, load: [loadAt(it.fromMs + BLOCK_MS / 2)] }));
    return { ...gap, period: 1, isDegraded: false, windows: [window.blocks], parts };
  });
  const skipped = matchWindows(
    { gaps, windows },
    {
      behindAt: (atMs) => [isBehindAt?.(atMs) ?? false],
      drainingIn: ([first]) => [first?.fromMs === drainingAtMs],
      busyTimes: [modelled?.intervals ?? []],
      isAtRisk: () => false,
    },
  );
  const blocks = windows.flatMap((window) => window.blocks);
  const trafficIn = (interval: Interval): number => perMs * lengthMsOf(interval);
  const samplesIn = (block: Block): Sample[] =>
    Array.from({ length: trafficIn(block) }, (_, i) => ({
      ...around(valueAt(block.fromMs + (i + 0.5) / perMs)),
      weight: 1,
    }));
  const samples = new Map(blocks.map((block) => [block, samplesIn(block)]));
  return new Population(
    { blocks, skipped, intervals: [{ fromMs: 0, toMs: RUN_MS }] },
    { trafficOf: trafficIn, trafficIn, samplesOf: (block) => samples.get(block) ?? [], ...(modelled && { modelled }) },
  );
}

function piecesOf({ fromMs, toMs }: Interval): Interval[] {
  return Array.from({ length: (toMs - fromMs) / BLOCK_MS }, (_, i) => ({
    fromMs: fromMs + i * BLOCK_MS,
    toMs: fromMs + (i + 1) * BLOCK_MS,
  }));
}

test("population: the range of a count is that of a Poisson variable", () => {
  const { value, high } = populationOf({ windowsAtMs: [0, 500_000], valueAt: () => 1 }).total();
  expect(value).toBeCloseTo(100_000);
  // 2.5 standard deviations of the 99,000 skipped operations.
  expect(high - value).toBeCloseTo(2.5 * Math.sqrt(99_000));
});

test("population: the ranges of percentiles cover those of an exponential distribution, and are narrow", () => {
  const random = createPrng(1, "test");
  const estimates = Array.from({ length: 20 }, () =>
    populationOf({ windowsAtMs: [0, 300_000, 600_000, 900_000], valueAt: () => -Math.log(1 - random.float()) }),
  ).flatMap((population) =>
    [0.5, 0.9, 0.99].map((share) => ({ ...population.quantile(share, UNBOUNDED), right: -Math.log(1 - share), share })),
  );
  expect(estimates.filter(({ low, right, high }) => low <= right && right <= high).length).toBeGreaterThanOrEqual(57);
  // The median of n exponential values has a standard error of 1 / √n. The windows have 2,000 values.
  const medians = estimates.filter(({ share }) => share === 0.5);
  expect(medianOf(medians.map(({ low, high }) => (high - low) / 2))).toBeLessThan(3.5 / Math.sqrt(2_000));
});

test("population: windows from the first of ten peaks give the mean of a value that follows the load", () => {
  const loadAt = (atMs: number): number => 1 - Math.abs((atMs % 100_000) / 50_000 - 1);
  const windowsAtMs = [0, 10_000, 20_000, 30_000, 40_000, 47_500];
  const mean = populationOf({ windowsAtMs, loadAt, valueAt: (atMs) => loadAt(atMs) ** 2 }).share(({ value }) => value);
  // The integral of x² from 0 to 1.
  expect(mean.value).toBeCloseTo(1 / 3, 1);
  expect(mean.low).toBeLessThan(1 / 3);
  expect(mean.high).toBeGreaterThan(1 / 3);
});

test("population: a window during a backlog stands for the time of all backlogs, and for no other", () => {
  const isBehindAt = (atMs: number): boolean => atMs % 100_000 >= 80_000;
  const population = populationOf({ windowsAtMs: [0, 90_000], isBehindAt, valueAt: (ms) => Number(isBehindAt(ms)) });
  expect(population.share(({ value }) => value).value).toBeCloseTo(0.2);
});

test("population: modelled time replaces its windows, and its repetitions give the range of the maximum", () => {
  const repetitions = [10, 20, 60].map((max) => [
    { ...around(5), weight: 49_995 },
    // A run could miss a peak that fewer operations are expected in.
    { ...around(max), weight: 5 },
  ]);
  const population = populationOf({
    windowsAtMs: [0, 600_000],
    valueAt: (atMs) => (atMs < 500_000 ? 1 : 1_000),
    modelled: { intervals: [{ fromMs: 500_000, toMs: RUN_MS }], repetitionsIn: () => repetitions },
  });
  const limits = { low: 0, high: 2, spikeMs: 0 };
  expect(population.size).toBeCloseTo(100_000);
  expect([0.25, 0.75].map((share) => population.quantile(share, limits))).toEqual([around(1), around(5)]);
  // The maximums are 10, 20 and 60. Their range extends by the mean excess, but not below the least value of all.
  expect(population.quantile(1, limits)).toEqual({ value: 20, low: 1, high: 90 });
});

/** The load is low except in the first tenth of the run, and the values are high until the simulated queue has drained. */
const AFTER_A_PEAK = {
  loadAt: (atMs: number): number => (atMs < 100_000 ? 1 : atMs < 900_000 ? 0.1 : 0.3),
  valueAt: (atMs: number): number => Number(atMs < 105_000),
};
const PEAK = { intervals: [{ fromMs: 0, toMs: 105_000 }], repetitionsIn: () => [] };

test("population: a window with a busy queue does not stand for calm time, even if it has the nearest load", () => {
  const population = populationOf({ ...AFTER_A_PEAK, windowsAtMs: [0, 100_000, 900_000], modelled: PEAK });
  expect([population.sum(({ value }) => value), population.unsampled]).toEqual([0, 0]);
  expect(population.size).toBeCloseTo(89_500);
});

test("population: a window that drains a simulated backlog stands only for time with a backlog", () => {
  const population = populationOf({
    ...AFTER_A_PEAK,
    windowsAtMs: [0, 100_000, 900_000],
    isBehindAt: (atMs) => atMs < 100_000,
    drainingAtMs: 100_000,
  });
  expect(population.share(({ value }) => value).value).toBeCloseTo(0.105);
});

test("population: calm time is unknown if only a peak has a window", () => {
  const population = populationOf({ ...AFTER_A_PEAK, windowsAtMs: [0], modelled: PEAK });
  expect(population.sum(({ value }) => value)).toBe(0);
  expect(population.unsampled).toBeCloseTo(89_500);
});
