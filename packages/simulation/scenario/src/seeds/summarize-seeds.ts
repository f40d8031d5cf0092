// Summarizes one scenario over many seeds: each metric's range, the failed seeds, and the worst one. Virtual time only:
// there a seed determines the run, so the worst one can be replayed.
import { medianOf } from "@kvorum/measurements";
import type { Expectation } from "../expectation/expectation-schema.ts";
import { findRange } from "../expectation/find-metric.ts";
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
  /** Metrics that never ended under these seeds, or are known only from below. Their ranges cover the other seeds. */
  readonly unbounded: readonly {
    readonly region: string;
    readonly figure: string;
    readonly seeds: readonly number[];
  }[];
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
  "certificate.spanMs",
] as const;

/** Precondition: at least one report, all of the same scenario. */
export function summarizeSeeds(reports: readonly Report[]): SeedSummary {
  const failed = reports.filter((report) => !isReportOk(report));
  const worst = reports.toSorted((a, b) => failuresOf(b) - failuresOf(a) || lagOf(b) - lagOf(a))[0];
  const metrics = [...(worst?.regions ?? []).flatMap(({ region }) => regionMetrics(region)), ...runMetrics(reports)];
  const samples = metrics.map(({ region, figure, about }) => ({
    region,
    figure,
    values: reports.flatMap((report) => {
      const value = findRange(about, report)?.[1];
      return value === undefined ? [] : { seed: report.seed, value };
    }),
  }));
  return {
    scenario: worst?.scenario ?? "",
    ok: failed.length === 0,
    runs: reports.length,
    failed: failed.map(({ seed, checks }) => ({
      seed,
      checks: checks.filter(({ ok }) => !ok).map(({ name, detail }) => ({ name, detail })),
    })),
    worstSeed: worst?.seed ?? 0,
    figures: samples.flatMap(({ values, ...metric }) => rangeOf(metric, values) ?? []),
    unbounded: samples
      .map(({ values, ...metric }) => ({
        ...metric,
        seeds: values.flatMap(({ seed, value }) => (Number.isFinite(value) ? [] : seed)),
      }))
      .filter(({ seeds }) => seeds.length > 0),
  };
}

function failuresOf({ checks }: Report): number {
  return checks.filter(({ ok }) => !ok).length;
}

function lagOf({ regions }: Report): number {
  return Math.max(0, ...regions.map(({ replicationLagMs }) => replicationLagMs?.p99 ?? 0));
}

type Named = Pick<SeedRange, "region" | "figure">;
type Metric = Named & { readonly about: Expectation };

function regionMetrics(region: string): readonly Metric[] {
  const distributions = REGION_METRICS.filter(({ isDetail }) => isDetail !== true).flatMap(({ name }) =>
    PERCENTILES.map((percentile) => ({
      region,
      figure: `${name}.${percentile}`,
      about: { metric: name, region, percentile },
    })),
  );
  return [
    ...distributions,
    { region, figure: "staleReads.percent", about: { metric: "staleReads.percent", region } },
    { region, figure: "catchUpMs", about: { metric: "catchUpMs", region } },
  ];
}

/** Of scenarios that probe for outages or fail over. */
function runMetrics(reports: readonly Report[]): readonly Metric[] {
  const hasOutages = reports.some(({ outages }) => outages.length > 0);
  return RUN_METRICS.filter((metric) => hasOutages || !metric.startsWith("outages.")).map((metric) => ({
    region: "",
    figure: metric,
    about: { metric },
  }));
}

/** Null if no seed has a finite value. */
function rangeOf(
  metric: Named,
  values: readonly { readonly seed: number; readonly value: number }[],
): SeedRange | null {
  const sorted = values.filter(({ value }) => Number.isFinite(value)).toSorted((a, b) => a.value - b.value);
  const [least, median, most] = [sorted[0], medianOf(sorted.map(({ value }) => value)), sorted.at(-1)];
  return least === undefined || median === null || most === undefined
    ? null
    : { ...metric, min: least.value, median, max: most.value, maxSeed: most.seed };
}
