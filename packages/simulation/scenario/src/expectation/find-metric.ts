// Looks up the metric of an expectation in a report.
import { PERCENTILE_SHARES, PERCENTILES } from "../report/caveats.ts";
import {
  distributionOf,
  EXPOSURE_METRICS,
  ifActive,
  LINK_METRICS,
  largest,
  OUTAGE_METRICS,
  RECOVERY_METRICS,
  REGION_COUNTS,
  RUN_METRICS,
  rangeOf,
  sampleCountOf,
} from "../report/metrics.ts";
import type { RegionMetrics } from "../report/region-schema.ts";
import type { LinkRow, LinkTraffic, Report } from "../report/report.ts";
import type { ExposurePoint } from "../report/series-schema.ts";
import { atEndOfRange, type UncertainRow, uncertaintyOf } from "../report/uncertainty.ts";
import type { Expectation } from "./expectation-schema.ts";

/** The parts of a report that metrics are read from. */
export type CheckedReport = Pick<
  Report,
  | "regions"
  | "phases"
  | "durability"
  | "unmeasured"
  | "uncertainty"
  | "recoveries"
  | "outages"
  | "failovers"
  | "workloads"
  | "series"
  | "quorumMs"
  | "links"
  | "saturation"
  | "topology"
>;

type ExpectationAbout<Metric> = Extract<Expectation, { readonly metric: Metric }>;

/** The least and the most that the metric can be, which are equal unless data is missing; null if it was not measured. */
export function findRange(
  expectation: Expectation,
  report: CheckedReport,
): readonly [low: number, high: number] | null {
  const value = findMetric(expectation, report);
  if (value === null) {
    return null;
  }
  if (isAbout(EXPOSURE_METRICS, expectation) || isAbout(RECOVERY_METRICS, expectation)) {
    const isUpperBound = rowOf({ region: expectation.region }, report)?.unmeasured?.isJournalMissing === true;
    const [low, high] = rangeOf({}, expectation.metric, value);
    return isUpperBound ? [0, expectation.metric === "recovery.snapshots" ? Infinity : high] : [low, high];
  }
  const name = "percentile" in expectation ? `${expectation.metric}.${expectation.percentile}` : expectation.metric;
  return rangeOf("region" in expectation ? (rowOf(expectation, report) ?? {}) : report, name, value);
}

/** A report has up to a hundred expectations, and copying it takes milliseconds. */
const ENDS_BY_REPORT = new WeakMap<CheckedReport, readonly CheckedReport[]>();

/** In a sampled run: the range in which a run of every operation would have the metric. Otherwise null. */
export function findUncertainty(
  expectation: Expectation,
  report: CheckedReport,
): readonly [low: number, high: number] | null {
  const measured = report.uncertainty === undefined ? null : findRange(expectation, report);
  if (measured === null) {
    return null;
  }
  const row = "region" in expectation ? (rowOf(expectation, report) ?? {}) : report;
  if (expectation.metric === "visibleShare") {
    return visibleShareRange(row, expectation.after);
  }
  if (expectation.metric === "operations.errors" && measured[1] === 0) {
    // A failure outside the sample can have any code.
    const failed = rowOf(expectation, report)?.operations.failed ?? 0;
    return [0, uncertaintyOf(row, "operations.failed", failed)[1] - failed];
  }
  // A share or a number of rows has its own range. Any other metric grows with the numbers that it is computed from.
  const isDerived = /percent$|\.count$/i.test(expectation.metric) && !isAbout(LINK_METRICS, expectation);
  const ends = ENDS_BY_REPORT.get(report) ?? [atEndOfRange(report, 0), atEndOfRange(report, 1)];
  ENDS_BY_REPORT.set(report, ends);
  const [low, high] = isDerived
    ? uncertaintyOf(row, expectation.metric, measured[0])
    : ends.map((end) => findMetric(expectation, end));
  return [Math.min(low || 0, measured[0]), Math.max(high ?? 0, measured[1]) || measured[1]];
}

/** From the ranges of the percentiles: one that is certainly below the time bounds the share from below, and the reverse. */
function visibleShareRange(row: UncertainRow, afterMs: number): readonly [low: number, high: number] {
  const ranges = PERCENTILES.map(
    (it) => [PERCENTILE_SHARES[it], ...uncertaintyOf(row, `timeToVisibleMs.${it}`, 0)] as const,
  );
  return [
    ranges.findLast(([, , high]) => high <= afterMs)?.[0] ?? 0,
    ranges.find(([, low]) => low > afterMs)?.[0] ?? 1,
  ];
}

/** NaN if it is unknown. */
function findMetric(expectation: Expectation, report: CheckedReport): number | null {
  if ("percentile" in expectation) {
    return percentileIn(rowOf(expectation, report), expectation);
  }
  if (isAbout(REGION_COUNTS, expectation)) {
    const row = rowOf(expectation, report);
    return row === undefined ? null : REGION_COUNTS[expectation.metric](row);
  }
  if (isAbout(EXPOSURE_METRICS, expectation)) {
    return largest(exposureIn(report, expectation).map(EXPOSURE_METRICS[expectation.metric]));
  }
  if (isAbout(RECOVERY_METRICS, expectation)) {
    const { metric, region, fault } = expectation;
    const recoveries = (report.recoveries ?? []).filter((it) => it.region === region && (fault ?? it.name) === it.name);
    return RECOVERY_METRICS[metric](recoveries);
  }
  if (isAbout(LINK_METRICS, expectation)) {
    const links = linksIn(report, expectation);
    return links.length === 0 ? null : LINK_METRICS[expectation.metric](links);
  }
  if (isAbout(OUTAGE_METRICS, expectation)) {
    const { metric, fault } = expectation;
    return OUTAGE_METRICS[metric](report.outages.filter((outage) => fault === undefined || outage.fault === fault));
  }
  if (isAbout(RUN_METRICS, expectation)) {
    return RUN_METRICS[expectation.metric](report);
  }
  switch (expectation.metric) {
    case "visibleShare":
      return visibleShare(expectation, report);
    case "workload":
      return report.workloads.find(({ name }) => name === expectation.workload)?.counts[expectation.count] ?? null;
    case "operations.errors": {
      const row = rowOf(expectation, report);
      return row === undefined ? null : ifActive(row, row.operations.errors[expectation.code] ?? 0);
    }
  }
}

/** Whether its metric is in the table. */
function isAbout<Metric extends string>(
  table: Readonly<Record<Metric, unknown>>,
  expectation: Expectation,
): expectation is ExpectationAbout<Metric> {
  return Object.hasOwn(table, expectation.metric);
}

export function rowOf(
  { region, phase }: { readonly region: string; readonly phase?: string | undefined },
  report: CheckedReport,
): RegionMetrics | undefined {
  const regions: readonly RegionMetrics[] =
    phase === undefined ? report.regions : (report.phases.find(({ name }) => name === phase)?.regions ?? []);
  return regions.find((row) => row.region === region);
}

function percentileIn(
  row: RegionMetrics | undefined,
  { metric, percentile }: Extract<Expectation, { readonly percentile: string }>,
): number | null {
  const distribution = row === undefined ? null : distributionOf(row, metric);
  return percentile === "count" || (row !== undefined && sampleCountOf(row, metric) > 0)
    ? (distribution?.[percentile] ?? null)
    : null;
}

/** The last point of P(visible after t) at or before t. It counts all probes, including those never seen. */
function visibleShare({ region, after }: ExpectationAbout<"visibleShare">, report: CheckedReport): number | null {
  const row = report.regions.find((candidate) => candidate.region === region);
  const probes = row?.timeToVisibleMs?.count ?? 0;
  if (row === undefined || probes === 0) {
    return null;
  }
  const share = row.cdf.timeToVisibleMs?.findLast(([atMs]) => atMs <= after)?.[1] ?? 0;
  // A probe that was never seen is in the curve, at the time that it was waited for.
  const never = row.unmeasured?.probes ?? 0;
  const hasNever = after >= (row.unmeasured?.probesWaitedMsMin ?? Infinity);
  return hasNever ? Math.max(0, share - never / probes) : share;
}

function linksIn(
  { links, phases, topology }: CheckedReport,
  { from, to, phase }: ExpectationAbout<keyof typeof LINK_METRICS>,
): readonly (LinkRow | LinkTraffic)[] {
  const isIn = (end: string, place: string): boolean =>
    end === place ||
    topology.regions.some(
      ({ region, datacenters }) => region === place && datacenters.some(({ datacenter }) => datacenter === end),
    );
  const all: readonly (LinkRow | LinkTraffic)[] =
    phase === undefined ? links : (phases.find(({ name }) => name === phase)?.links ?? []);
  return all.filter((link) => link.bytes !== undefined && isIn(link.from, from) && isIn(link.to, to));
}

function exposureIn(
  { series, phases }: CheckedReport,
  { region, phase }: { readonly region: string; readonly phase?: string | undefined },
): readonly ExposurePoint[] {
  const points = series.exposure.find((one) => one.region === region)?.points ?? [];
  const within = phases.find(({ name }) => name === phase);
  return within === undefined ? points : points.filter(({ atMs }) => atMs >= within.fromMs && atMs < within.toMs);
}
