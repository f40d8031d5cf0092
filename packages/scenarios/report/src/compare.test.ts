import { createPrng } from "@kvorum/base";
import { DurationHistogram } from "@kvorum/measurements";
import { expect, test } from "vitest";
import { compareReports, type MetricComparison } from "./compare.ts";
import { leaveUnchecked, type Report } from "./report.ts";
import { SAMPLE_REPORT, SINGAPORE, VIRGINIA } from "./testing/sample-report.ts";

test("compareReports: a report does not differ from itself", () => {
  const { cautions, checksChanged, figures, isDifferent } = compareReports(SAMPLE_REPORT, SAMPLE_REPORT);
  expect({ cautions, checksChanged, isDifferent }).toEqual({
    cautions: [
      "A has results that are only bounds",
      "B has results that are only bounds",
      "the latencies of A omit its failed operations; run it again with this release",
      "the latencies of B omit its failed operations; run it again with this release",
    ],
    checksChanged: [],
    isDifferent: false,
  });
  expect(figures.every(({ p50, p99 }) => p50?.ratio === 1 && p99?.ratio === 1)).toBe(true);
  expect(figures.filter(({ distance }) => distance !== null).map(({ distance }) => distance?.ks)).toEqual([
    0, 0, 0, 0, 0,
  ]);
});

test("compareReports: a route is compared if both runs have it", () => {
  const { region, writeMs: routeMs } = VIRGINIA;
  const route = {
    name: "GET /",
    region,
    routeMs,
    failed: 0,
    roundTrips: null,
    weakestRead: null,
    caveats: {},
    cdf: [],
  };
  const withRoutes = { ...SAMPLE_REPORT, routes: [route] };
  expect(compareReports(SAMPLE_REPORT, withRoutes).isDifferent).toBe(false);
  expect(compareReports(withRoutes, { ...withRoutes, routes: [{ ...route, name: "GET /a" }] }).isDifferent).toBe(false);
  const slower = { ...route, routeMs: { ...routeMs, p50: 10 * routeMs.p50, p99: 10 * routeMs.p99 } };
  expect(compareReports(withRoutes, { ...withRoutes, routes: [slower] }).isDifferent).toBe(true);
});

/** Writes of Virginia, drawn from an exponential distribution with a floor. */
function reportWith(samples: { readonly seed: number; readonly count: number; readonly meanMs: number }): Report {
  const random = createPrng(samples.seed);
  const histogram = new DurationHistogram();
  for (let i = 0; i < samples.count; i++) {
    histogram.record(2 - samples.meanMs * Math.log(1 - random.float()));
  }
  const row = {
    ...VIRGINIA,
    writeMs: histogram.distribution(),
    cdf: { ...VIRGINIA.cdf, writeMs: histogram.cdf(100) },
  };
  return { ...SAMPLE_REPORT, faults: [], regions: [row, SINGAPORE] };
}

function writesOf(a: Report, b: Report): MetricComparison | undefined {
  return compareReports(a, b).figures.find(({ region, figure }) => region === "us-east4" && figure === "writeMs");
}

test("compareReports: two draws of one distribution seldom differ by more than the noise", () => {
  const seeds = Array.from({ length: 40 }, (_, i) => i + 1);
  const alarms = seeds.filter((seed) => {
    const draw = { count: 500, meanMs: 5 };
    const found = writesOf(reportWith({ seed, ...draw }), reportWith({ seed: seed + 1_000, ...draw }));
    return [found?.p50, found?.p99, found?.distance].some((difference) => difference?.beyondNoise);
  });
  expect(alarms.length).toBeLessThanOrEqual(1);
});

test("compareReports: names the percentiles that are among failed operations", () => {
  const operations = { succeeded: 300, failed: 9, errors: { unreachable: 9 }, failedByMetric: { writeMs: 9 } };
  const healthy: Report = { ...SAMPLE_REPORT, regions: [VIRGINIA] };
  const failing: Report = {
    ...healthy,
    regions: [{ ...VIRGINIA, operations, caveats: { "writeMs.p99": ["failed"] } }],
  };
  expect(writesOf(healthy, failing)).toMatchObject({ failedA: [], failedB: ["p99"] });
  expect(compareReports(healthy, failing).cautions).toEqual([]);
});

test("compareReports: a 50 % increase is significant, and the distance quantifies it", () => {
  const found = writesOf(
    reportWith({ seed: 1, count: 2_000, meanMs: 5 }),
    reportWith({ seed: 2, count: 2_000, meanMs: 7.5 }),
  );
  expect(found?.p50?.beyondNoise).toBe(true);
  expect(found?.p99?.beyondNoise).toBe(true);
  expect(found?.distance?.beyondNoise).toBe(true);
  expect(Math.abs((found?.distance?.wassersteinMs ?? 0) - 2.5)).toBeLessThan(0.4);
});

test("compareReports: with faults, what happens within a fifth of a second is one event", () => {
  const [a, b] = [reportWith({ seed: 1, count: 2_000, meanMs: 5 }), reportWith({ seed: 2, count: 2_000, meanMs: 7.5 })];
  const { faults } = SAMPLE_REPORT;
  // 20 s are 100 events: too few for a median that has moved by half, and for any p99.
  const short = writesOf({ ...a, faults }, { ...b, faults });
  expect([short?.p50?.beyondNoise, short?.p99?.beyondNoise]).toEqual([false, false]);
  const long = writesOf({ ...a, faults, durationMs: 600_000 }, { ...b, faults, durationMs: 600_000 });
  expect([long?.p50?.beyondNoise, long?.p99?.beyondNoise]).toEqual([true, true]);
});

test("compareReports: a difference within the link tolerance is not significant", () => {
  const a = reportWith({ seed: 1, count: 20_000, meanMs: 1 });
  const found = writesOf(a, reportWith({ seed: 2, count: 20_000, meanMs: 1.3 }));
  expect(found?.distance?.ks).toBeGreaterThan(0.05);
  expect([found?.p50, found?.distance].map((difference) => difference?.beyondNoise)).toEqual([false, false]);
});

test("compareReports: a metric that only one run has is a difference with many samples, but not with few", () => {
  const withSamples = (count: number): Report => {
    const row = { ...SINGAPORE, listMs: { ...SINGAPORE.writeMs, count } };
    return { ...SAMPLE_REPORT, regions: [VIRGINIA, row] };
  };
  expect(compareReports(SAMPLE_REPORT, withSamples(5)).isDifferent).toBe(false);
  expect(compareReports(SAMPLE_REPORT, withSamples(6)).isDifferent).toBe(true);
});

test("compareReports: ten samples are too few for a significant difference", () => {
  const found = writesOf(
    reportWith({ seed: 1, count: 10, meanMs: 5 }),
    reportWith({ seed: 2, count: 10, meanMs: 7.5 }),
  );
  expect([found?.p50?.beyondNoise, found?.p99?.beyondNoise]).toEqual([false, false]);
});

test("compareReports: a proportion differs when its intervals do not overlap", () => {
  const staleReads = { ...SINGAPORE.staleReads, stale: 60 };
  const other = { ...SAMPLE_REPORT, regions: [VIRGINIA, { ...SINGAPORE, staleReads }] };
  const { shares, isDifferent } = compareReports(SAMPLE_REPORT, other);
  expect(shares.find(({ region, share }) => region === "asia-southeast1" && share === "stale reads")).toEqual({
    region: "asia-southeast1",
    share: "stale reads",
    a: 0.15,
    b: 0.75,
    ratio: 5,
    beyondNoise: true,
  });
  expect(isDifferent).toBe(true);
});

test("compareReports: rare events are reported without a verdict", () => {
  const calm = { ...SAMPLE_REPORT, outages: [], backlogs: [], durability: { ...SAMPLE_REPORT.durability, lost: 0 } };
  const { events, isDifferent } = compareReports(SAMPLE_REPORT, calm);
  expect(events).toEqual([
    { what: "outages", a: "4170 ms, until the end", b: "none" },
    { what: "lost writes", a: "3", b: "none" },
    { what: "peak age of unreplicated data in asia-southeast1", a: "at least 913 ms", b: "at least 913 ms" },
  ]);
  expect(isDifferent).toBe(false);
  expect(compareReports({ ...calm, backlogs: undefined }, SAMPLE_REPORT).events[0]?.a).toMatch(/^not measured/);
  const still = { ...calm, series: { ...calm.series, exposure: [] } };
  expect(compareReports(still, still).events).toEqual([]);
});

test("compareReports: warns of a different topology, seed or mode, and of a region that only one run has", () => {
  const other: Report = { ...SAMPLE_REPORT, seed: 8, mode: "sim", regions: [VIRGINIA] };
  expect(compareReports(SAMPLE_REPORT, other).cautions).toEqual([
    "mode: live in A, sim in B",
    "seed: 7 in A, 8 in B",
    "A has results that are only bounds",
    "the latencies of A omit its failed operations; run it again with this release",
    "only A has clients in asia-southeast1",
  ]);
});

test("compareReports: a check that is inconclusive in one run has not changed its verdict", () => {
  const checks = SAMPLE_REPORT.checks.map((check) =>
    check.ok ? check : leaveUnchecked(check, "this machine was busy"),
  );
  expect(compareReports(SAMPLE_REPORT, { ...SAMPLE_REPORT, checks })).toMatchObject({
    isDifferent: false,
    verdicts: { a: "failed", b: "inconclusive" },
  });
});

test("compareReports: lists checks whose verdict changed, and those that only one run has", () => {
  const [first, second] = SAMPLE_REPORT.checks;
  const changed = {
    ...SAMPLE_REPORT,
    checks: [
      { ...first, ok: false, detail: "found 30 ms" },
      { name: "new", ok: true, detail: "" },
    ],
  } as Report;
  expect(compareReports(SAMPLE_REPORT, changed).checksChanged.map(({ name }) => name)).toEqual([
    first?.name,
    second?.name,
    "new",
  ]);
});
