// Compares two reports for statistically significant differences.
//
// Two percentiles or proportions differ if their intervals (bounds.ts) do not overlap, which is stricter than a 95 %
// test. Whole CDFs are compared with the Kolmogorov-Smirnov test at 99 %, allowing for their resolution.
//
// Two corrections apply. Samples of a run with faults are not independent, since one election delays everything due
// meanwhile: there n is capped at one sample per DISTURBANCE_MS of recorded time. And the links of two runs may differ
// by the link check's tolerance (LINK_TOLERANCE), so a smaller difference in ms is ignored.
// A busy machine, which slows all samples, is not accounted for:
// confirm a live result with a second run.

import type { Distribution } from "@kvorum/measurements";
import { type Bounds, boundsOf, type Curve, wilsonBounds } from "./bounds.ts";
import { isAmongFailures } from "./caveats.ts";
import { resultText } from "./cells.ts";
import type { Cdf } from "./distribution-schema.ts";
import type { FunctionRow } from "./function-schema.ts";
import { LINK_TOLERANCE_FRACTION, LINK_TOLERANCE_MS } from "./limits.ts";
import { outageLengthText } from "./outage-text.ts";
import { distributionOf, isMeasured, REGION_METRICS } from "./region-metrics.ts";
import type { RegionRow } from "./region-schema.ts";
import { type Check, outcomeOf, type Report, runVerdictOf, type Verdict } from "./report.ts";
import { findResult, type Result } from "./results.ts";
import type { RouteRow } from "./route-schema.ts";
import { type TwoSampleDistance, twoSampleDistance } from "./two-sample-distance.ts";
import { scaled } from "./uncertainty.ts";

/**
 * When runs with faults are compared, samples closer than this count as one, in ms. With this value, one in twenty
 * pairs of seeds of the library's scenarios is reported as different.
 */
const DISTURBANCE_MS = 200;
/**
 * A metric that only one of two runs has is a difference from this many samples on: all six fall in one run by chance
 * once in 32 times.
 */
const COMPARED_SAMPLES_MIN = 6;

export interface PercentileComparison {
  readonly a: number;
  readonly b: number;
  /** b / a; null when a is 0. */
  readonly ratio: number | null;
  /** The difference is more than the noise of either. */
  readonly beyondNoise: boolean;
}

export interface MetricComparison {
  readonly region: string;
  readonly figure: string;
  /** Samples. */
  readonly countA: number;
  readonly countB: number;
  /** The percentiles that are among failed operations. Their values are only lower bounds. */
  readonly failedA: readonly ("p50" | "p99")[];
  readonly failedB: readonly ("p50" | "p99")[];
  /** Null: one of them measured nothing. */
  readonly p50: PercentileComparison | null;
  readonly p99: PercentileComparison | null;
  /** Null: one of them has no curve, or only an estimated one. */
  readonly distance: (TwoSampleDistance & { readonly beyondNoise: boolean }) | null;
}

export interface ShareComparison extends PercentileComparison {
  readonly region: string;
  readonly share: "stale reads" | "failed operations";
}

export interface CheckComparison {
  readonly name: string;
  /** Null: not among the checks of that run. */
  readonly a: Check | null;
  readonly b: Check | null;
}

interface EventComparison {
  readonly what: string;
  /** As text, which tells what did not happen from what was not measured. */
  readonly a: string;
  readonly b: string;
}

export interface Comparison {
  readonly verdicts: { readonly a: Verdict; readonly b: Verdict };
  /** Warnings about what makes the runs hard to compare, one sentence each. */
  readonly cautions: readonly string[];
  readonly figures: readonly MetricComparison[];
  readonly shares: readonly ShareComparison[];
  readonly events: readonly EventComparison[];
  /** Checks whose verdict changed, or that only one run has. */
  readonly checksChanged: readonly CheckComparison[];
  /**
   * Whether a metric or proportion differs significantly, an expected one is missing in a run, or a check changed conclusively.
   */
  readonly isDifferent: boolean;
}

/**
 * The critical value of the two-sample Kolmogorov-Smirnov test at 99 %. Two distributions differ if their CDFs are further
 * apart than this times √(1/n + 1/m).
 */
const KS_99 = 1.63;

const NONE = "none";
const NOT_MEASURED = "not measured";
/** Releases before 0.5 needed the availability probe, and their reports do not say whether it ran. */
const PERHAPS_NOT_MEASURED = "not measured (or none, if it had a probe)";
const NO_FAULT = "no fault";

export function compareReports(a: Report, b: Report): Comparison {
  const sides = regionPairs(a, b).map(([rowA, rowB]): Sides => [sideOf(a, rowA), sideOf(b, rowB)]);
  const figures = sides.flatMap((pair) => [
    ...routeComparisons(pair),
    ...functionComparisons(pair),
    ...metricComparisons(pair),
  ]);
  const shares = sides
    .flatMap(shareComparisons)
    .filter(({ share }) => share !== "failed operations" || unitOf(a) === unitOf(b));
  const checksChanged = changedChecks(a.checks, b.checks);
  return {
    verdicts: { a: runVerdictOf(a), b: runVerdictOf(b) },
    cautions: cautionsOf(a, b),
    figures,
    shares,
    events: compareEvents(a, b),
    checksChanged,
    isDifferent:
      figures.some(isMetricDifferent) ||
      shares.some(({ beyondNoise }) => beyondNoise) ||
      checksChanged.some(isConclusiveChange),
  };
}

/** A region in one of the runs. */
interface Side {
  readonly row: RegionRow;
  readonly functions: readonly FunctionRow[];
  readonly routes: readonly RouteRow[];
  readonly find: (name: string, subject?: string) => Result | undefined;
  /** The effective number of independent samples. */
  readonly independentOf: (count: number) => number;
}

type Sides = readonly [a: Side, b: Side];

function sideOf(report: Report, row: RegionRow): Side {
  const countMax = report.faults.length === 0 ? Infinity : Math.max(1, report.durationMs / DISTURBANCE_MS);
  return {
    row,
    functions: (report.functions ?? []).filter(({ region }) => region === row.region),
    routes: (report.routes ?? []).filter(({ region }) => region === row.region),
    find: (name, subject = "") => findResult(report, name, { region: row.region, subject }),
    independentOf: (count) => Math.min(count, countMax),
  };
}

/** A metric that only one run has is a difference if it has too many samples for chance. */
export function isMetricDifferent({ countA, countB, p50, p99, distance }: MetricComparison): boolean {
  return p50 === null
    ? Math.max(countA, countB) >= COMPARED_SAMPLES_MIN
    : p50.beyondNoise || p99?.beyondNoise === true || distance?.beyondNoise === true;
}

function regionPairs(a: Report, b: Report): readonly (readonly [RegionRow, RegionRow])[] {
  return a.regions.flatMap((rowA) => {
    const rowB = b.regions.find(({ region }) => region === rowA.region);
    return rowB === undefined ? [] : [[rowA, rowB] as const];
  });
}

/** Printed before the results. */
function cautionsOf(a: Report, b: Report): readonly string[] {
  const differing = (what: string, inA: string | number, inB: string | number): readonly string[] =>
    inA === inB ? [] : [`${what}: ${inA} in A, ${inB} in B`];
  const onlyIn = (which: string, rows: Report, others: Report): readonly string[] =>
    rows.regions
      .filter(({ region }) => !others.regions.some((other) => other.region === region))
      .map(({ region }) => `only ${which} has clients in ${region}`);
  return [
    ...differing("scenario", a.scenario, b.scenario),
    ...differing("topology", topologyText(a), topologyText(b)),
    ...differing("mode", a.mode, b.mode),
    ...differing("seed", a.seed, b.seed),
    ...differing("kvorum", a.versions.kvorum, b.versions.kvorum),
    ...differing("recorded ms", a.durationMs, b.durationMs),
    ...(a.aborted ? ["A was stopped early"] : []),
    ...(b.aborted ? ["B was stopped early"] : []),
    ...(isPartlyMeasured(a) ? ["A has results that are only bounds"] : []),
    ...(isPartlyMeasured(b) ? ["B has results that are only bounds"] : []),
    ...(a.scale === undefined ? [] : ["A was sampled: its numbers are estimates, whose ranges are in its report"]),
    ...(b.scale === undefined ? [] : ["B was sampled: its numbers are estimates, whose ranges are in its report"]),
    ...(omitsFailures(a) ? ["the latencies of A omit its failed operations; run it again with this release"] : []),
    ...(omitsFailures(b) ? ["the latencies of B omit its failed operations; run it again with this release"] : []),
    ...differing("failure rates count", unitOf(a), unitOf(b)),
    ...onlyIn("A", a, b),
    ...onlyIn("B", b, a),
  ];
}

/** Release 0.7 counted each call of a function as an operation. */
function unitOf({ functions, otherOperations }: Report): "calls" | "operations" {
  return functions !== undefined && otherOperations === undefined ? "calls" : "operations";
}

function isPartlyMeasured({ regions }: Report): boolean {
  return regions.some(({ unmeasured }) => Object.keys(unmeasured?.bounds ?? {}).length > 0);
}

/** Releases before 0.4 computed latencies from successful operations only. */
function omitsFailures({ regions }: Report): boolean {
  return regions.some(({ operations }) => operations.failed > 0 && operations.failedByMetric === undefined);
}

/** Omits roles, since the leader at the end of a run is arbitrary. */
function topologyText({ topology }: Report): string {
  const regions = topology.regions.map(({ region, datacenters }) => `${region} ×${datacenters.length}`);
  return `${topology.name} (${regions.join(", ")}; primary ${topology.primaryRegion})`;
}

function metricComparisons([a, b]: Sides): readonly MetricComparison[] {
  return REGION_METRICS.flatMap(({ name }) => {
    const samplesOf = ({ row, find, independentOf }: Side): Samples => ({
      distribution: distributionOf(row, name),
      cdf: row.cdf[name] ?? [],
      isEstimated: row.uncertainty !== undefined,
      find: (percentile) => find(`${name}.${percentile}`),
      independentOf,
    });
    return compareSamples({ region: a.row.region, figure: name }, samplesOf(a), samplesOf(b));
  });
}

function functionComparisons([a, b]: Sides): readonly MetricComparison[] {
  return [...new Set([...a.functions, ...b.functions].map(({ name }) => name))].flatMap((name) => {
    const samplesOf = ({ functions, find, independentOf }: Side): Samples => {
      const row = functions.find((it) => it.name === name);
      return {
        distribution: row?.functionMs ?? null,
        cdf: row?.cdf ?? [],
        isEstimated: false,
        find: (percentile) => find(`functionMs.${percentile}`, name),
        independentOf,
      };
    };
    return compareSamples({ region: a.row.region, figure: `${name} functionMs` }, samplesOf(a), samplesOf(b));
  });
}

/** Only of the routes that both runs have, since a route's name may contain a value that varies. */
function routeComparisons([a, b]: Sides): readonly MetricComparison[] {
  const namesOf = ({ routes }: Side): Set<string> => new Set(routes.map(({ name }) => name));
  return [...namesOf(a).intersection(namesOf(b))].flatMap((name) => {
    const samplesOf = ({ routes, find, independentOf }: Side): Samples => {
      const { routeMs: distribution = null, cdf = [] } = routes.find((it) => it.name === name) ?? {};
      return { distribution, cdf, isEstimated: false, find: (it) => find(`routeMs.${it}`, name), independentOf };
    };
    return compareSamples({ region: a.row.region, figure: `${name} routeMs` }, samplesOf(a), samplesOf(b));
  });
}

/** One metric in one of the runs. */
interface Samples extends Pick<Side, "independentOf"> {
  readonly distribution: Distribution | null;
  readonly cdf: Cdf;
  readonly isEstimated: boolean;
  readonly find: (percentile: "p50" | "p99") => Result | undefined;
}

/** Empty if neither run has the metric. */
function compareSamples(
  metric: Pick<MetricComparison, "region" | "figure">,
  sideA: Samples,
  sideB: Samples,
): readonly MetricComparison[] {
  const a = sideA.distribution;
  const b = sideB.distribution;
  const failedOf = ({ find }: Samples): MetricComparison["failedA"] =>
    (["p50", "p99"] as const).filter((percentile) => isAmongFailures(find(percentile)));
  const failedA = failedOf(sideA);
  const failedB = failedOf(sideB);
  if (!isMeasured(a) && !isMeasured(b) && failedA.length + failedB.length === 0) {
    return [];
  }
  const what = { ...metric, countA: a?.count ?? 0, countB: b?.count ?? 0, failedA, failedB };
  if (!isMeasured(a) || !isMeasured(b)) {
    return [{ ...what, p50: null, p99: null, distance: null }];
  }
  const curveA = { distribution: a, cdf: sideA.cdf, samples: sideA.independentOf(a.count) };
  const curveB = { distribution: b, cdf: sideB.cdf, samples: sideB.independentOf(b.count) };
  const compareAt = (percentile: "p50" | "p99", share: 0.5 | 0.99): PercentileComparison =>
    comparePercentile(
      widen(sideA.find(percentile), boundsOf(curveA, share)),
      widen(sideB.find(percentile), boundsOf(curveB, share)),
    );
  const hasCurves = [sideA, sideB].every(({ cdf, isEstimated }) => cdf.length > 0 && !isEstimated);
  return [
    {
      ...what,
      p50: compareAt("p50", 0.5),
      p99: compareAt("p99", 0.99),
      distance: hasCurves ? distanceOf(curveA, curveB) : null,
    },
  ];
}

/** The counts of a sampled run are at full size, so a result's own range can be the wider one. @param unit of the result, in that of the bounds */
function widen(result: Result | undefined, { value, low, high }: Bounds, unit = 1): Bounds {
  const own = result === undefined ? { low, high } : scaled(result, unit);
  return { value, low: Math.min(low, own.low), high: Math.max(high, own.high) };
}

function distanceOf(a: Curve, b: Curve): MetricComparison["distance"] {
  const distance = twoSampleDistance(a.cdf, b.cdf);
  const noise = KS_99 * Math.sqrt(1 / a.samples + 1 / b.samples) + 1 / Math.min(a.cdf.length, b.cdf.length);
  const isFelt = distance.wassersteinMs > linkToleranceMs(a.distribution.p50, b.distribution.p50);
  return { ...distance, beyondNoise: isFelt && distance.ks > noise };
}

/** The largest difference between two runs whose links pass their check. */
function linkToleranceMs(a: number, b: number): number {
  return Math.max(LINK_TOLERANCE_MS, LINK_TOLERANCE_FRACTION * Math.max(a, b));
}

function comparePercentile(a: Bounds, b: Bounds): PercentileComparison {
  const comparison = compareBounds(a, b);
  const isFelt = Math.abs(a.value - b.value) > linkToleranceMs(a.value, b.value);
  return { ...comparison, beyondNoise: isFelt && comparison.beyondNoise };
}

function compareBounds(a: Bounds, b: Bounds): PercentileComparison {
  return {
    a: a.value,
    b: b.value,
    ratio: a.value === 0 ? null : b.value / a.value,
    beyondNoise: a.high < b.low || b.high < a.low,
  };
}

function shareComparisons([a, b]: Sides): readonly ShareComparison[] {
  const compared = [
    { share: "stale reads", a: boundsOfStale(a), b: boundsOfStale(b) },
    { share: "failed operations", a: boundsOfFailed(a), b: boundsOfFailed(b) },
  ] as const;
  return compared.flatMap(({ share, a: boundsA, b: boundsB }) =>
    boundsA === null || boundsB === null ? [] : [{ region: a.row.region, share, ...compareBounds(boundsA, boundsB) }],
  );
}

function boundsOfStale({ row, find, independentOf }: Side): Bounds | null {
  const { stale, reads } = row.staleReads;
  return reads === 0
    ? null
    : widen(find("staleReads.percent"), wilsonBounds(stale / reads, independentOf(reads)), 0.01);
}

function boundsOfFailed({ row, find, independentOf }: Side): Bounds | null {
  const { operations } = row;
  const all = operations.succeeded + operations.failed;
  return all === 0
    ? null
    : widen(find("operations.failedPercent"), wilsonBounds(operations.failed / all, independentOf(all)), 0.01);
}

function changedChecks(a: readonly Check[], b: readonly Check[]): readonly CheckComparison[] {
  const names = [...new Set([...a, ...b].map(({ name }) => name))];
  const findCheck = (checks: readonly Check[], wanted: string): Check | null =>
    checks.find(({ name }) => name === wanted) ?? null;
  return names
    .map((name) => ({ name, a: findCheck(a, name), b: findCheck(b, name) }))
    .filter(({ a, b }) => (a && outcomeOf(a)) !== (b && outcomeOf(b)));
}

/** An inconclusive check may have had either result. */
function isConclusiveChange({ a, b }: CheckComparison): boolean {
  return a?.notJudged === undefined && b?.notJudged === undefined;
}

/**
 * Lists the rare events that happened in at least one run, side by side. They are never marked significant, since the
 * variance of a single outage is unknown. Use an expectation to bound them.
 */
function compareEvents(a: Report, b: Report): readonly EventComparison[] {
  const regions = [...new Set([...a.series.exposure, ...b.series.exposure].map(({ region }) => region))].sort();
  const join = (what: string, name: string, region = ""): EventComparison => {
    const [inA = NONE, inB = NONE] = [a, b].map((report) => {
      const result = findResult(report, name, { region });
      if (result === undefined) {
        return name === "catchUpMs" && report.faults.length === 0 ? NO_FAULT : NOT_MEASURED;
      }
      if (result.low === Infinity) {
        return "still behind at the end";
      }
      return result.high > 0 ? resultText(result) : NONE;
    });
    return { what, a: inA, b: inB };
  };
  return [
    { what: "outages", a: outagesText(a), b: outagesText(b) },
    join("lost writes", "durability.lost"),
    ...regions.map((region) => join(`catch-up time of ${region}`, "catchUpMs", region)),
    ...regions.map((region) => join(`peak age of unreplicated data in ${region}`, "rpoExposure.ageMs", region)),
  ].filter((row) => [row.a, row.b].some((it) => ![NONE, NOT_MEASURED, PERHAPS_NOT_MEASURED, NO_FAULT].includes(it)));
}

function outagesText({ outages, backlogs, durability }: Report): string {
  if (outages.length === 0 && durability.acknowledged === 0) {
    return NOT_MEASURED;
  }
  if (outages.length === 0) {
    return backlogs === undefined ? PERHAPS_NOT_MEASURED : NONE;
  }
  return outages.map((it) => outageLengthText(it) ?? "until the end").join(", ");
}
