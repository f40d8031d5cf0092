// Finds and marks the percentiles that do not describe the cluster's latency.

import { PERCENTILE_SAMPLES_MIN, SCHEDULING_DOMINANT_SHARE } from "../limits.ts";
import {
  columnsFor,
  distributionOf,
  REGION_METRICS,
  type RegionMetricName,
  rangeOf,
  sampleCountOf,
} from "./metrics.ts";
import type { Caveat, RegionMetrics } from "./region-schema.ts";
import type { Scheduling } from "./report.ts";
import { withMargin } from "./uncertainty.ts";

export const PERCENTILES = ["min", "p50", "p90", "p99", "p999", "max"] as const;
export type Percentile = (typeof PERCENTILES)[number];
export const PERCENTILE_SHARES: Readonly<Record<Percentile, number>> = {
  min: 0,
  p50: 0.5,
  p90: 0.9,
  p99: 0.99,
  p999: 0.999,
  max: 1,
};

const MARKS: Readonly<Record<Caveat, { readonly mark: string; readonly meaning: string }>> = {
  failed: { mark: "failed", meaning: "marks a percentile among the failed operations" },
  scheduling: { mark: "*", meaning: "mostly scheduling delay" },
  few_samples: { mark: "~", meaning: "too few samples" },
};

export function withCaveats<Row extends RegionMetrics>(row: Row, scheduling: Scheduling | null): Row {
  const caveats = REGION_METRICS.filter(({ name }) => sampleCountOf(row, name) > 0).flatMap(({ name }) =>
    PERCENTILES.map((percentile) => [`${name}.${percentile}`, findCaveats(row, name, percentile, scheduling)] as const),
  );
  return { ...row, caveats: Object.fromEntries(caveats.filter(([, found]) => found.length > 0)) };
}

/** What scheduling is estimated to add to a percentile of a metric, in ms. */
export function addedMsOf({ addedMs }: Scheduling, metric: string, percentile: Percentile): number {
  return addedMs[metric === "eventualReadMs" ? "local" : "replicated"][percentile];
}

export function isAmongFailures(row: RegionMetrics, name: string, percentile: string): boolean {
  return row.caveats?.[`${name}.${percentile}`]?.includes("failed") ?? false;
}

/** A percentile with its marks, for a table. */
export function percentileText(row: RegionMetrics, name: RegionMetricName, percentile: Percentile): string {
  const marks = (row.caveats?.[`${name}.${percentile}`] ?? []).map((caveat) => MARKS[caveat].mark).join("");
  return isAmongFailures(row, name, percentile)
    ? marks
    : `${withMargin(row, `${name}.${percentile}`, distributionOf(row, name)?.[percentile] ?? 0)}${marks}`;
}

/** Explains the marks in a table of these rows; empty if it has none. */
export function legendOf(rows: readonly RegionMetrics[], percentiles: readonly Percentile[] = ["p50", "p99"]): string {
  const paths = columnsFor(rows).flatMap(({ name }) => percentiles.map((percentile) => `${name}.${percentile}`));
  const used = new Set<string>(rows.flatMap(({ caveats }) => paths.flatMap((path) => caveats?.[path] ?? [])));
  return Object.entries(MARKS)
    .flatMap(([caveat, { mark, meaning }]) => (used.has(caveat) ? `${mark} ${meaning}` : []))
    .join("; ");
}

function findCaveats(
  row: RegionMetrics,
  name: RegionMetricName,
  percentile: Percentile,
  scheduling: Scheduling | null,
): readonly Caveat[] {
  const valueMs = distributionOf(row, name)?.[percentile] ?? 0;
  if (
    row.operations.failedByMetric?.[name] !== undefined &&
    rangeOf(row, `${name}.${percentile}`, valueMs)[1] === Infinity
  ) {
    return ["failed"];
  }
  const addedMs = scheduling === null ? 0 : addedMsOf(scheduling, name, percentile);
  return [
    ...(valueMs > 0 && addedMs >= SCHEDULING_DOMINANT_SHARE * valueMs ? (["scheduling"] as const) : []),
    ...(sampleCountOf(row, name) < PERCENTILE_SAMPLES_MIN[percentile] ? (["few_samples"] as const) : []),
  ];
}
