import { expect, test } from "vitest";
import { runText } from "../testing/run-text.ts";
import { expectedArrivals } from "../workload/arrivals.ts";
import { loadScenario } from "./load-scenario.ts";

const PAIR = {
  name: "pair",
  primaryRegion: "west",
  regions: ["west", "east"].map((region) => ({ region, datacenters: [`${region}-a`] })),
  links: [{ a: "west", b: "east", rttMs: 100, bandwidthBytesPerSecond: 1_000_000 }],
};
const WRITES = {
  clientRegion: "west",
  ratePerSecond: 50,
  mix: { write: 100 },
  keys: { count: 1_000 },
  valueSizeBytes: 10_000,
};

function textOf(fields: object, workload: object = {}): string {
  return JSON.stringify({ name: "scaled", workloads: [{ ...WRITES, arrivals: "fixed", ...workload }], ...fields });
}

function expectWithinATenth(found: unknown, expected: unknown): void {
  expect(Math.abs(Number(found) / Number(expected) - 1), `${found} for ${expected}`).toBeLessThan(0.1);
}

test("scale: peak lag, catch-up and data at risk are those of the unscaled run", async () => {
  const timeline = [{ at: "1s", for: "15s", fault: { kind: "partition", a: "east" } }];
  const recover = async (scale: number) =>
    (await runText(textOf({ duration: "36s", scale, timeline }), PAIR)).recoveries?.find(
      ({ region }) => region === "east",
    );
  const [whole, scaled] = [await recover(1), await recover(10)];
  expectWithinATenth(scaled?.catchUpMs, whole?.catchUpMs);
  expectWithinATenth(scaled?.peakLagMs, whole?.peakLagMs);
  expectWithinATenth(scaled?.peakExposure?.bytes, whole?.peakExposure?.bytes);
  expectWithinATenth(scaled?.peakExposure?.entries, whole?.peakExposure?.entries);
});

test("scale: an overload is that of the unscaled run, and the report says that it is scaled", async () => {
  const overload = (scale: number) => runText(textOf({ duration: "12s", scale }, { ratePerSecond: 140 }), PAIR);
  const [whole, scaled] = [await overload(1), await overload(10)];
  expectWithinATenth(scaled.saturation?.[0]?.lagGrowthMsPerSecond, whole.saturation?.[0]?.lagGrowthMsPerSecond);
  expect([whole.scale, whole.warnings]).toEqual([undefined, undefined]);
  expect(scaled).toMatchObject({ scale: 10, warnings: [expect.stringContaining("stands for 10.")] });
});

test("scale: a write that takes seconds on its link still crosses it once for a region of two datacenters", async () => {
  const regions = [PAIR.regions[0] ?? expect.unreachable(), { region: "east", datacenters: ["east-a", "east-b"] }];
  const { links, saturation } = await runText(textOf({ duration: "120s", scale: 500 }), { ...PAIR, regions });
  expectWithinATenth(
    links.reduce((sum, { from, bytes = 0 }) => sum + (from === "west-a" ? bytes : 0), 0),
    120 * 50 * 10_000,
  );
  expect(saturation).toEqual([]);
});

test("scale: a wiped replica needs the time that the full size of the preloaded data takes", async () => {
  const topology = { ...PAIR, links: [{ a: "west", b: "east", rttMs: 100, bandwidthBytesPerSecond: 20_000_000 }] };
  const timeline = [{ at: "1s", fault: { kind: "wipe", target: "east-a" } }];
  const workload = { keys: { count: 100_000 }, ratePerSecond: 100, preload: true };
  const { recoveries } = await runText(textOf({ duration: "65s", scale: 500, timeline }, workload), topology);
  // 1 GB at 20 − 1 MB/s.
  expectWithinATenth(recoveries?.find(({ region }) => region === "east")?.catchUpMs, 53_000);
});

test.for([
  [{ duration: "1h" }, {}, 1],
  [{ duration: "24h" }, {}, 87],
  [{ duration: "7d" }, { ratePerSecond: 0.01 }, 1],
  [{ duration: "1s" }, { ratePerSecond: 100_000 }, 5],
  [{ duration: "1s" }, { keys: { count: 500_000 }, preload: true }, 302],
] as const)("scale: %j with %j is scaled by %i", ([fields, workload, scale]) => {
  expect(loadScenario(textOf(fields, workload)).scale).toBe(scale);
});

test.for([
  [{ duration: "8d" }, /a duration is at most 7d/],
  [{ duration: "24h", scale: 2 }, /4,320,000 operations need a scale of 3/],
  [{ duration: "24h", probes: { availability: {} } }, /a probe cannot be scaled/],
  [
    { duration: "24h", expectations: [{ metric: "writeMs", region: "west", percentile: "p50", below: 9 }] },
    /distorts writeMs/,
  ],
] as const)("scale: %j is refused", ([fields, message]) => {
  expect(() => loadScenario(textOf(fields))).toThrow(message);
});

test("ramp: a repeated one returns from its last point to its first", () => {
  const ramp = [1_000, 2_000].map((atMs, i) => ({ atMs, ratePerSecond: 100 * i }));
  const countIn = (fromMs: number, durationMs: number) =>
    expectedArrivals({ ramp, rampRepeatsEvery: 4_000, arrivals: "fixed" }, [{ name: "", fromMs, durationMs, load: 1 }])
      .count;
  expect(countIn(0, 40_000)).toBeCloseTo(10 * 200);
  expect(countIn(9_000, 1_000)).toBeCloseTo(50);
  expect(countIn(0, 1_000)).toBeCloseTo(100 / 6);
});
