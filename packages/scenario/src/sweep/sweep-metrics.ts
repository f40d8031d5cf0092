// The numbers that a sweep takes from each run: some of the whole cluster, and the percentiles of each region.
import {
  distributionOf,
  isMeasured,
  largest,
  OUTAGE_METRICS,
  REGION_COUNTS,
  REGION_METRICS,
} from "../report/metrics.ts";
import type { Report } from "../report/report.ts";

export interface RunMetric {
  /** Empty: of the whole cluster. */
  readonly region: string;
  readonly name: string;
  readonly value: number;
}

export interface ClusterMetric {
  readonly name: string;
  /** In tables. */
  readonly heading: string;
  readonly unit: "ms" | "%" | "entries";
  readonly meaning: string;
  readonly of: (report: Report) => number | null;
}

export const PERCENTILES = ["p50", "p99"] as const;
type Percentile = (typeof PERCENTILES)[number];

/** What a client waits for. Watches and queue deliveries are not requests. */
const REQUEST_METRICS = [
  "writeMs",
  "strongReadMs",
  "sessionReadMs",
  "boundedReadMs",
  "eventualReadMs",
  "listMs",
  "transactionMs",
] as const;

export const CLUSTER_METRICS: readonly ClusterMetric[] = [
  ...PERCENTILES.map(
    (percentile): ClusterMetric => ({
      name: `weightedLatencyMs.${percentile}`,
      heading: `latency ${percentile}`,
      unit: "ms",
      meaning: `the ${percentile} of each operation in each region, weighted by its share of the traffic`,
      of: (report) => weightedLatencyMs(report, percentile),
    }),
  ),
  ...PERCENTILES.map(
    (percentile): ClusterMetric => ({
      name: `replicationLagMs.${percentile}`,
      heading: `lag ${percentile}`,
      unit: "ms",
      meaning: "replication lag of the region that is furthest behind",
      of: ({ regions }) => largest(regions.map(({ replicationLagMs }) => replicationLagMs?.[percentile] ?? null)),
    }),
  ),
  {
    name: "link.utilizationPercent",
    heading: "busiest link",
    unit: "%",
    meaning: "utilization of the busiest link between datacenters",
    of: ({ links }) => largest(links.map(({ utilizationPercent }) => utilizationPercent ?? null)),
  },
  {
    name: "atRisk.ageMs",
    heading: "data at risk",
    unit: "ms",
    meaning: "age of the oldest commit that no other region had confirmed, at the worst moment",
    of: (report) => atRisk(report, "ageMs"),
  },
  {
    name: "atRisk.entries",
    heading: "entries at risk",
    unit: "entries",
    meaning: "log entries that no other region had confirmed, at the worst moment",
    of: (report) => atRisk(report, "entries"),
  },
  {
    name: "operations.failedPercent",
    heading: "failed",
    unit: "%",
    meaning: "share of the operations that failed; latency counts only the others",
    of: ({ regions }) => {
      const failed = regions.reduce((sum, { operations }) => sum + operations.failed, 0);
      return failed === 0 ? 0 : (100 * failed) / regions.reduce((sum, row) => sum + row.operations.succeeded, failed);
    },
  },
  {
    name: "outages.rtoMs",
    heading: "outage",
    unit: "ms",
    meaning: "the longest time without an acknowledged write",
    of: ({ outages }) => OUTAGE_METRICS["outages.rtoMs"](outages),
  },
];

/** Those that the run measured. */
export function metricsOf(report: Report): readonly RunMetric[] {
  const ofRegions = report.regions.flatMap((row) => [
    ...REGION_METRICS.filter(({ isDetail }) => isDetail !== true).flatMap(({ name }) => {
      const distribution = distributionOf(row, name);
      return isMeasured(distribution)
        ? PERCENTILES.map((percentile) => ({
            region: row.region,
            name: `${name}.${percentile}`,
            value: distribution[percentile],
          }))
        : [];
    }),
    ...(row.staleReads.reads === 0
      ? []
      : [{ region: row.region, name: "staleReads.percent", value: REGION_COUNTS["staleReads.percent"](row) }]),
  ]);
  const ofCluster = CLUSTER_METRICS.flatMap(({ name, of }) => {
    const value = of(report);
    return value === null || !Number.isFinite(value) ? [] : { region: "", name, value };
  });
  return [...ofCluster, ...ofRegions];
}

function weightedLatencyMs({ regions }: Report, percentile: Percentile): number | null {
  const distributions = regions.flatMap((row) => REQUEST_METRICS.map((name) => row[name]));
  const count = distributions.reduce((sum, one) => sum + one.count, 0);
  return count === 0 ? null : distributions.reduce((sum, one) => sum + one.count * one[percentile], 0) / count;
}

/** A forced failover keeps what the most advanced region has, so the smallest exposure at each moment counts. */
function atRisk({ series, phases }: Report, field: "ageMs" | "entries"): number | null {
  const points = series.exposure
    .flatMap((region) => region.points)
    .filter(({ atMs }) => phases.some(({ recorded, fromMs, toMs }) => recorded && atMs >= fromMs && atMs < toMs));
  const smallest = [...Map.groupBy(points, ({ atMs }) => atMs).values()].map((moment) => {
    const known = moment.flatMap((point) => point[field] ?? []);
    return known.length === 0 ? null : Math.min(...known);
  });
  return largest(smallest);
}
