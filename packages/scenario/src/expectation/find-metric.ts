// Looks up the metric of an expectation in a report.
import {
  distributionOf,
  EXPOSURE_METRICS,
  isMeasured,
  LINK_METRICS,
  largest,
  OUTAGE_METRICS,
  REGION_COUNTS,
  RUN_METRICS,
} from "../report/metrics.ts";
import type { RegionMetrics } from "../report/region-schema.ts";
import type { LinkRow, LinkTraffic, Report } from "../report/report.ts";
import type { ExposurePoint } from "../report/series-schema.ts";
import type { Expectation } from "./expectation-schema.ts";

/** The parts of a report that metrics are read from. */
export type CheckedReport = Pick<
  Report,
  | "regions"
  | "phases"
  | "durability"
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

/** The metric's value; null if it was not measured. */
export function findMetric(expectation: Expectation, report: CheckedReport): number | null {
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
      return row === undefined ? null : (row.operations.errors[expectation.code] ?? 0);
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

function rowOf(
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
  return percentile === "count" || isMeasured(distribution) ? (distribution?.[percentile] ?? null) : null;
}

/** The last point of P(visible after t) at or before t. It counts all probes, including those never seen. */
function visibleShare({ region, after }: ExpectationAbout<"visibleShare">, report: CheckedReport): number | null {
  const row = report.regions.find((candidate) => candidate.region === region);
  const seen = row?.timeToVisibleMs?.count ?? 0;
  const probes = seen + (row?.probesUnseen ?? 0);
  if (row === undefined || probes === 0) {
    return null;
  }
  const share = row.cdf.timeToVisibleMs?.findLast(([atMs]) => atMs <= after)?.[1] ?? 0;
  return (share * seen) / probes;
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
