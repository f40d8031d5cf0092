// Summarizes one scenario over many seeds: each metric's range, the failed seeds, and the worst one. Virtual time only:
// there a seed determines the run, so the worst one can be replayed.
import { findMetric } from "../expectation/find-metric.ts";
import { REGION_METRICS } from "../report/metrics.ts";
import { isReportOk, type Report } from "../report/report.ts";

/** A metric's minimum, median and maximum over all seeds. */
export interface SeedRange {
  /** Empty for a metric of the whole run. */
  readonly region: string;
  /** Such as replicationLagMs.p99, or outages.rtoMs. */
  readonly figure: string;
  readonly min: number;
  readonly median: number;
  readonly max: number;
  /** The seed of the maximum. */
  readonly maxSeed: number;
}

export interface FailedSeed {
  readonly seed: number;
  readonly checks: readonly { readonly name: string; readonly detail: string }[];
}

export interface SeedSummary {
  readonly scenario: string;
  readonly ok: boolean;
  readonly runs: number;
  readonly failed: readonly FailedSeed[];
  /** The seed with the most failed checks; ties go to the highest p99 replication lag in any region. */
  readonly worstSeed: number;
  readonly figures: readonly SeedRange[];
}

const PERCENTILES = ["p50", "p99"] as const;

/** Of the whole run; those that were not measured are left out. */
const RUN_METRICS = [
  "outages.count",
  "outages.rtoMs",
  "outages.detectMs",
  "outages.electMs",
  "certificate.commits",
  "certificate.oldestAgeMs",
] as const;

/** Precondition: at least one report, all of the same scenario. */
export function summarizeSeeds(reports: readonly Report[]): SeedSummary {
  const failed = reports.filter((report) => !isReportOk(report));
  const worst = reports.toSorted((a, b) => failuresOf(b) - failuresOf(a) || lagOf(b) - lagOf(a))[0];
  return {
    scenario: worst?.scenario ?? "",
    ok: failed.length === 0,
    runs: reports.length,
    failed: failed.map(({ seed, checks }) => ({
      seed,
      checks: checks.filter(({ ok }) => !ok).map(({ name, detail }) => ({ name, detail })),
    })),
    worstSeed: worst?.seed ?? 0,
    figures: [...(worst?.regions ?? []).flatMap(({ region }) => regionRanges(reports, region)), ...runRanges(reports)],
  };
}

function failuresOf({ checks }: Report): number {
  return checks.filter(({ ok }) => !ok).length;
}

function lagOf({ regions }: Report): number {
  return Math.max(0, ...regions.map(({ replicationLagMs }) => replicationLagMs?.p99 ?? 0));
}

function regionRanges(reports: readonly Report[], region: string): readonly SeedRange[] {
  const distributions = REGION_METRICS.filter(({ isDetail }) => isDetail !== true).flatMap(({ name }) =>
    PERCENTILES.map((percentile) =>
      rangeOf(reports, {
        region,
        figure: `${name}.${percentile}`,
        valueIn: (report) => findMetric({ metric: name, region, percentile }, report),
      }),
    ),
  );
  const stale = rangeOf(reports, {
    region,
    figure: "staleReads.percent",
    valueIn: (report) =>
      report.regions.some((row) => row.region === region && row.staleReads.reads > 0)
        ? findMetric({ metric: "staleReads.percent", region }, report)
        : null,
  });
  return [...distributions, stale].filter((range) => range !== null);
}

/** Of scenarios that probe for outages or fail over. */
function runRanges(reports: readonly Report[]): readonly SeedRange[] {
  const hasOutages = reports.some(({ outages }) => outages.length > 0);
  return RUN_METRICS.filter((metric) => hasOutages || !metric.startsWith("outages.")).flatMap((metric) => {
    const range = rangeOf(reports, { region: "", figure: metric, valueIn: (report) => findMetric({ metric }, report) });
    return range === null ? [] : [range];
  });
}

/** Null if no seed measured it. An outage that never ended has no value and is omitted: its seed has failed. */
function rangeOf(
  reports: readonly Report[],
  { region, figure, valueIn }: Pick<SeedRange, "region" | "figure"> & { valueIn: (report: Report) => number | null },
): SeedRange | null {
  const found = reports.flatMap((report) => {
    const value = valueIn(report);
    return value === null || !Number.isFinite(value) ? [] : [{ seed: report.seed, value }];
  });
  const sorted = found.toSorted((a, b) => a.value - b.value);
  const [least, middle, most] = [sorted[0], sorted[Math.floor((sorted.length - 1) / 2)], sorted.at(-1)];
  return least === undefined || middle === undefined || most === undefined
    ? null
    : { region, figure, min: least.value, median: middle.value, max: most.value, maxSeed: most.seed };
}
