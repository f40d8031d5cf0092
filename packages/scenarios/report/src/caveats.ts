// Finds and marks the percentiles that do not describe the cluster's latency.

import type { Distribution } from "@kvorum/measurements";
import { PERCENTILE_SAMPLES_MIN } from "./limits.ts";
import { type Metric, metricOf } from "./metric-of.ts";
import { PERCENTILES, type Percentile } from "./metrics.ts";
import { distributionOf, REGION_METRICS, sampleCountOf } from "./region-metrics.ts";
import type { Caveat, RegionMetrics } from "./region-schema.ts";
import type { Scheduling } from "./report.ts";
import type { Result } from "./results.ts";
import type { Uncertainty } from "./uncertainty.ts";

/** Scheduling delay dominates a percentile if its estimate is this share of the value. */
const SCHEDULING_DOMINANT_SHARE = 0.5;
const MARKS: Readonly<Record<Caveat, { readonly mark: string; readonly meaning: string }>> = {
  failed: { mark: "failed", meaning: "marks a percentile among the failed operations" },
  scheduling: { mark: "*", meaning: "mostly scheduling delay" },
  few_samples: { mark: "~", meaning: "too few samples" },
};

/** The samples of one metric. `count` includes the failed operations. */
interface Samples {
  readonly name: string;
  readonly distribution: Distribution | null;
  readonly count: number;
  readonly failed: number;
  readonly bounds: Uncertainty | undefined;
}

export function withCaveats<Row extends RegionMetrics>(row: Row, scheduling: Scheduling | null): Row {
  const metrics = REGION_METRICS.map(({ name }) => ({
    name,
    distribution: distributionOf(row, name),
    count: sampleCountOf(row, name),
    failed: row.operations.failedByMetric?.[name] ?? 0,
    bounds: row.unmeasured?.bounds,
  }));
  return { ...row, caveats: caveatsOf(metrics, scheduling) };
}

/** What scheduling is estimated to add to a percentile of a duration, in ms. One that waits for no flush involves a single node. */
export function addedMsOf(
  { addedMs }: Scheduling,
  { flushWaits }: Pick<Metric, "flushWaits">,
  percentile: Percentile,
): number {
  return addedMs[flushWaits === 0 ? "local" : "replicated"][percentile] ?? 0;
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

export function caveatsOf(
  metrics: readonly Samples[],
  scheduling: Scheduling | null,
): Readonly<Record<string, readonly Caveat[]>> {
  const caveats = metrics
    .filter(({ count }) => count > 0)
    .flatMap((it) =>
      PERCENTILES.map((percentile) => [`${it.name}.${percentile}`, findCaveats(it, percentile, scheduling)] as const),
    );
  return Object.fromEntries(caveats.filter(([, found]) => found.length > 0));
}

function findCaveats(
  { name, distribution, count, failed, bounds }: Samples,
  percentile: Percentile,
  scheduling: Scheduling | null,
): readonly Caveat[] {
  const valueMs = distribution?.[percentile] ?? 0;
  if (failed > 0 && bounds?.[`${name}.${percentile}`]?.[1] === null) {
    return ["failed"];
  }
  const addedMs = scheduling === null ? 0 : addedMsOf(scheduling, metricOf({ metric: name }), percentile);
  return [
    ...(valueMs > 0 && addedMs >= SCHEDULING_DOMINANT_SHARE * valueMs ? (["scheduling"] as const) : []),
    ...(count < PERCENTILE_SAMPLES_MIN[percentile] ? (["few_samples"] as const) : []),
  ];
}
