// Finds and marks the percentiles that do not describe the cluster's latency.

import { PERCENTILE_SAMPLES_MIN, SCHEDULING_DOMINANT_SHARE } from "./limits.ts";
import {
  distributionOf,
  PERCENTILES,
  type Percentile,
  REGION_METRICS,
  type RegionMetricName,
  sampleCountOf,
} from "./metrics.ts";
import type { Caveat, RegionMetrics } from "./region-schema.ts";
import type { Scheduling } from "./report.ts";
import type { Result } from "./results.ts";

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

export function isAmongFailures(result: Result | undefined): boolean {
  return result?.samples?.caveats.includes("failed") ?? false;
}

export function marksOf({ samples }: Result): string {
  return (samples?.caveats ?? []).map((caveat) => MARKS[caveat].mark).join("");
}

/** Explains the marks of these results; empty if they have none. */
export function legendOf(results: readonly (Result | undefined)[]): string {
  const used = new Set<string>(results.flatMap((result) => result?.samples?.caveats ?? []));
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
    row.unmeasured?.bounds[`${name}.${percentile}`]?.[1] === null
  ) {
    return ["failed"];
  }
  const addedMs = scheduling === null ? 0 : addedMsOf(scheduling, name, percentile);
  return [
    ...(valueMs > 0 && addedMs >= SCHEDULING_DOMINANT_SHARE * valueMs ? (["scheduling"] as const) : []),
    ...(sampleCountOf(row, name) < PERCENTILE_SAMPLES_MIN[percentile] ? (["few_samples"] as const) : []),
  ];
}
