// The numbers that a sweep takes from each run: some of the whole cluster, and the percentiles of each region.

import {
  distributionOf,
  largest,
  OUTAGE_METRICS,
  RECOVERY_METRICS,
  REGION_COUNTS,
  REGION_METRICS,
  rangeOf,
  sampleCountOf,
} from "../report/metrics.ts";
import type { Report } from "../report/report.ts";
import { atEndOfRange, uncertaintyOf } from "../report/uncertainty.ts";

export interface RunMetric {
  /** Empty: of the whole cluster. */
  readonly region: string;
  readonly name: string;
  /** The most that it can be; infinite if it never ended, or is known only from below. */
  readonly value: number;
  /** Its uncertainty, in a sampled run. */
  readonly range?: readonly [low: number, high: number];
}

export interface ClusterMetric {
  readonly name: string;
  /** In tables. */
  readonly heading: string;
  readonly unit: "ms" | "%" | "entries" | "count" | "kB/s";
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
      of: ({ regions }) =>
        largest(
          regions.map(
            (row) =>
              row.replicationLagMs &&
              rangeOf(row, `replicationLagMs.${percentile}`, row.replicationLagMs[percentile])[1],
          ),
        ),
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
    name: "shipped.kilobytesPerSecond",
    heading: "shipped",
    unit: "kB/s",
    meaning: "traffic between the datacenters of different regions",
    of: shippedKilobytesPerSecond,
  },
  ...(["cpu", "disk"] as const).map(
    (resource): ClusterMetric => ({
      name: `${resource}.utilizationPercent`,
      heading: `busiest ${resource === "cpu" ? "CPU" : resource}`,
      unit: "%",
      meaning: "utilization in the datacenter where it is highest",
      of: ({ machines = [] }) =>
        largest(machines.map((row) => (row.resource === resource ? row.utilizationPercent : null))),
    }),
  ),
  {
    name: "atRisk.ageMs",
    heading: "data at risk",
    unit: "ms",
    meaning: "age of the oldest commit that no other region had on disk, at the worst moment",
    of: (report) => atRisk(report, "ageMs"),
  },
  {
    name: "atRisk.entries",
    heading: "entries at risk",
    unit: "entries",
    meaning: "log entries that no other region had on disk, at the worst moment",
    of: (report) => atRisk(report, "entries"),
  },
  {
    name: "operations.failedPercent",
    heading: "failed",
    unit: "%",
    meaning: "share of the operations that failed; they count as slower than all others",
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
  ...(
    [
      ["catchUpMs", "catch-up", "ms", "the longest time from the end of a fault until a region had caught up"],
      ["recovery.peakLagMs", "peak lag", "ms", "the highest lag of any region after a fault"],
      ["recovery.peakExposure.entries", "peak backlog", "entries", "the most that a region lacked after a fault"],
      ["recovery.snapshots", "snapshots", "count", "how often a region needed a snapshot after a fault"],
    ] as const
  ).map(
    ([name, heading, unit, meaning]): ClusterMetric => ({
      name,
      heading,
      unit,
      meaning,
      of: ({ recoveries = [] }) => RECOVERY_METRICS[name](recoveries),
    }),
  ),
];

/** Those that the run measured. */
export function metricsOf(report: Report): readonly RunMetric[] {
  if (report.uncertainty === undefined) {
    return valuesOf(report);
  }
  const ends = [valuesOf(atEndOfRange(report, 0)), valuesOf(atEndOfRange(report, 1))];
  return valuesOf(report).map((metric) => {
    const { region, name, value } = metric;
    const row = report.regions.find((it) => it.region === region) ?? {};
    const atEnds = ends.flatMap((all) => all.find((it) => it.region === region && it.name === name)?.value ?? []);
    const values = [...uncertaintyOf(row, name, value), ...atEnds];
    const range = [Math.min(...values), Math.max(...values)] as const;
    return { ...metric, value: Number.isFinite(range[1]) ? value : Infinity, range };
  });
}

function valuesOf(report: Report): readonly RunMetric[] {
  const ofRegions = report.regions.flatMap((row) => [
    ...REGION_METRICS.filter(({ isDetail }) => isDetail !== true).flatMap(({ name }) => {
      const distribution = distributionOf(row, name);
      return distribution !== null && sampleCountOf(row, name) > 0
        ? PERCENTILES.map((percentile) => ({
            region: row.region,
            name: `${name}.${percentile}`,
            value: rangeOf(row, `${name}.${percentile}`, distribution[percentile])[1],
          }))
        : [];
    }),
    ...measured(row.region, "staleReads.percent", REGION_COUNTS["staleReads.percent"](row)),
    ...measured(row.region, "catchUpMs", row.catchUpMs === null ? Number.POSITIVE_INFINITY : (row.catchUpMs ?? null)),
  ]);
  return [...CLUSTER_METRICS.flatMap(({ name, of }) => measured("", name, of(report))), ...ofRegions];
}

function measured(region: string, name: string, value: number | null): readonly RunMetric[] {
  return value === null ? [] : [{ region, name, value }];
}

function shippedKilobytesPerSecond({ links, topology }: Report): number {
  const regionOf = new Map(
    topology.regions.flatMap(({ region, datacenters }) => datacenters.map(({ datacenter }) => [datacenter, region])),
  );
  const between = links.filter(({ from, to }) => regionOf.get(from) !== regionOf.get(to));
  return between.reduce((sum, { bytesPerSecond = 0 }) => sum + bytesPerSecond, 0) / 1e3;
}

function weightedLatencyMs({ regions }: Report, percentile: Percentile): number | null {
  const parts = regions.flatMap((row) =>
    REQUEST_METRICS.map((name) => ({
      count: sampleCountOf(row, name),
      valueMs: rangeOf(row, `${name}.${percentile}`, row[name][percentile])[1],
    })),
  );
  const count = parts.reduce((sum, part) => sum + part.count, 0);
  return count === 0 ? null : parts.reduce((sum, part) => sum + part.count * part.valueMs, 0) / count;
}

/** A forced failover keeps what the most advanced region has, so the smallest exposure at each moment counts. */
function atRisk({ series, phases }: Report, field: "ageMs" | "entries"): number | null {
  const points = series.exposure
    .flatMap((region) => region.points)
    .filter(({ atMs }) => phases.some(({ recorded, fromMs, toMs }) => recorded && atMs >= fromMs && atMs < toMs));
  const smallest = [...Map.groupBy(points, ({ atMs }) => atMs).values()].map((moment) =>
    Math.min(...moment.map((point) => point[field] ?? Number.POSITIVE_INFINITY)),
  );
  return largest(smallest);
}
