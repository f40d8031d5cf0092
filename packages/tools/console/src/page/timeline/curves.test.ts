import { expect, test } from "vitest";
import type { Sample } from "../../protocol/update.ts";
import { TOPOLOGY } from "../testing/staged-updates.ts";
import { downsample, lagCurves, latencyCurves } from "./curves.ts";

const sample = (atMs: number, more: Partial<Sample> = {}): Sample => ({
  atMs,
  hasWrites: true,
  regions: [],
  latencies: [],
  ...more,
});

test("lag curves: a region that is unresponsive for a while has a gap", () => {
  const { atMs, curves } = lagCurves(
    [
      sample(100, { regions: [{ region: "asia-southeast1", lagMs: 110 }] }),
      sample(200),
      sample(300, { regions: [{ region: "asia-southeast1", lagMs: 112 }] }),
    ],
    TOPOLOGY,
  );
  expect(atMs).toEqual([100, 200, 300]);
  expect(curves.map(({ name, valuesMs }) => ({ name, valuesMs }))).toEqual([
    { name: "Singapore", valuesMs: [110, null, 112] },
  ]);
});

test("latency curves: a sample without operations is a gap", () => {
  const write = { region: "us-east4", operation: "write", count: 1, medianMs: 3 } as const;
  const read = { region: "us-east4", operation: "eventual_read", count: 2, medianMs: 1 } as const;
  const { atMs, curves } = latencyCurves(
    [sample(100, { latencies: [write] }), sample(200), sample(300, { latencies: [write, read] })],
    TOPOLOGY,
  );
  expect(atMs).toEqual([100, 200, 300]);
  expect(curves.map(({ name, valuesMs }) => ({ name, valuesMs }))).toEqual([
    { name: "Virginia, writes", valuesMs: [3, null, 3] },
    { name: "Virginia, eventual reads", valuesMs: [null, null, 1] },
  ]);
});

test("curves: no line crosses a time without samples, and the table lists only what was measured", () => {
  const regions = [{ region: "local", lagMs: 5 }];
  const curves = lagCurves([sample(100, { regions }), sample(60_000, { regions }), sample(60_250)], TOPOLOGY);
  expect(curves.curves[0]?.valuesMs).toEqual([5, null, 5, null]);
  expect(downsample(curves, 2).atMs).toEqual([100, 60_000]);
});

test("thinned curves: at most the requested points, including the latest", () => {
  const samples = Array.from({ length: 1_001 }, (_, i) => sample(i, { regions: [{ region: "local", lagMs: i }] }));
  const { atMs, curves } = downsample(lagCurves(samples, TOPOLOGY), 50);
  expect(atMs.length).toBeLessThanOrEqual(50);
  expect(atMs.at(-1)).toBe(1_000);
  expect(curves[0]?.valuesMs).toEqual(atMs);
});
