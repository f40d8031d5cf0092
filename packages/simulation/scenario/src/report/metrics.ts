// Defines every metric once: its name, how to read it from a report, and its labels. Tables, the page, run comparisons
// and expectations use it. Almost every name is its path in report.json; docs/reference/measurements.md defines each.
import type { Distribution } from "@kvorum/measurements";
import type { RegionMetrics, RegionRow } from "./region-schema.ts";
import type { LinkRow, LinkTraffic, Report } from "./report.ts";
import type { ExposurePoint } from "./series-schema.ts";
import type { Outage, Recovery } from "./trace-schema.ts";

/** The distribution fields of a region's row, and one nested field. */
export type RegionMetricName =
  | {
      [Name in keyof RegionMetrics]-?: RegionMetrics[Name] extends Distribution | null ? Name : never;
    }[keyof RegionMetrics]
  | "staleReads.stalenessMs";

export interface RegionMetric {
  readonly name: RegionMetricName;
  /** What it requires: active clients in the region, the visibility probe, or only replicas. */
  readonly measuredBy: "clients" | "probe" | "replicas";
  /** On the page and in tables; two lines on a terminal, broken where the space is. */
  readonly heading: string;
  /** The start and end of the measured interval. */
  readonly meaning: string;
  /** A detail metric, omitted where space is limited. */
  readonly isDetail?: true;
}

/** The distributions of a client region, in the order in which a report shows them everywhere. */
export const REGION_METRICS: readonly RegionMetric[] = [
  {
    name: "writeMs",
    measuredBy: "clients",
    heading: "write",
    meaning: "from a write's scheduled start to its acknowledgement",
  },
  {
    name: "strongReadMs",
    measuredBy: "clients",
    heading: "strong read",
    meaning: "from the read's scheduled start to its response",
  },
  {
    name: "sessionReadMs",
    measuredBy: "clients",
    heading: "session read",
    meaning: "from the read's scheduled start to its response, including the wait for the session's bookmark",
  },
  {
    name: "boundedReadMs",
    measuredBy: "clients",
    heading: "bounded read",
    meaning: "from the read's scheduled start to its response, from a sufficiently fresh replica or from the leader",
  },
  {
    name: "eventualReadMs",
    measuredBy: "clients",
    heading: "eventual read",
    meaning: "from the read's scheduled start to its response, from the nearest live replica",
  },
  {
    name: "listMs",
    measuredBy: "clients",
    heading: "list",
    meaning: "from the scheduled start of a list page to its response",
  },
  {
    name: "transactionMs",
    measuredBy: "clients",
    heading: "transaction",
    meaning: "from the scheduled start of a read-modify-write to the write's acknowledgement, including retries",
  },
  {
    name: "queueDeliveryMs",
    measuredBy: "clients",
    heading: "queue delivery",
    meaning: "from the acknowledgement of an enqueue, or its due time, to a listener's handler",
  },
  {
    name: "watchMs",
    measuredBy: "clients",
    heading: "watch",
    meaning: "from the acknowledgement of a write to the watcher's notification",
  },
  {
    name: "shipLagMs",
    measuredBy: "replicas",
    heading: "ship lag",
    meaning: "from an entry's commit until a datacenter here has received it",
    isDetail: true,
  },
  {
    name: "durableLagMs",
    measuredBy: "replicas",
    heading: "durable lag",
    meaning: "from an entry's commit until it is on disk at a datacenter here",
    isDetail: true,
  },
  {
    name: "replicationLagMs",
    measuredBy: "replicas",
    heading: "replication lag",
    meaning: "from an entry's commit until a datacenter here has applied it; every entry counts",
  },
  {
    name: "timeToVisibleMs",
    measuredBy: "probe",
    heading: "time to visible",
    meaning: "from a write's acknowledgement to the first eventual read here that returns it, by a probe",
  },
  {
    name: "staleReads.stalenessMs",
    measuredBy: "clients",
    heading: "staleness",
    meaning: "of the stale reads: from the commit of the first newer version to the read",
    isDetail: true,
  },
];

export function distributionOf(row: RegionMetrics, name: RegionMetricName): Distribution | null {
  return name === "staleReads.stalenessMs" ? row.staleReads.stalenessMs : row[name];
}

/** The samples behind a metric's percentiles, including failed operations. */
export function sampleCountOf(row: RegionMetrics, name: RegionMetricName): number {
  return (distributionOf(row, name)?.count ?? 0) + (row.operations.failedByMetric?.[name] ?? 0);
}

/** Whether it has any samples. */
export function isMeasured(distribution: Distribution | null): distribution is Distribution {
  return distribution !== null && distribution.count > 0;
}

/** The columns of a table with these rows: no details, and nothing of which no row has a sample. */
export function columnsFor(rows: readonly RegionMetrics[]): readonly RegionMetric[] {
  return REGION_METRICS.filter(
    ({ name, isDetail }) => isDetail !== true && rows.some((row) => sampleCountOf(row, name) > 0),
  );
}

/** The session audit's counts cover the whole run, and are absent from a phase's row. */
type CountedRow = RegionMetrics & { readonly staleReads: Partial<RegionRow["staleReads"]> };

/** Scalar metrics of a client region; null if there was nothing to count them in. */
export const REGION_COUNTS = {
  "staleReads.reads": ({ staleReads }) => staleReads.reads,
  "staleReads.stale": ({ staleReads }) => (staleReads.reads === 0 ? null : staleReads.stale),
  "staleReads.percent": ({ staleReads }) => percentOf(staleReads.stale, staleReads.reads),
  "staleReads.readYourWrites": (row) => ifActive(row, row.staleReads.readYourWrites),
  "staleReads.monotonicReads": (row) => ifActive(row, row.staleReads.monotonicReads),
  "operations.succeeded": ({ operations }) => operations.succeeded,
  "operations.failed": (row) => ifActive(row, row.operations.failed),
  "operations.failedPercent": ({ operations: { succeeded, failed } }) => percentOf(failed, failed + succeeded),
  probesUnseen: ({ probesUnseen, timeToVisibleMs }) =>
    timeToVisibleMs === null && probesUnseen === 0 ? null : probesUnseen,
} satisfies Readonly<Record<string, (row: CountedRow) => number | null>>;

/** Null if the region's clients did nothing. */
export function ifActive({ operations }: RegionMetrics, count: number | undefined): number | null {
  return operations.succeeded + operations.failed === 0 ? null : (count ?? null);
}

/** What would be lost with the primary region, per destination region: the worst sample. */
export const EXPOSURE_METRICS = {
  "rpoExposure.entries": ({ entries }) => entries,
  "rpoExposure.bytes": ({ bytes }) => bytes ?? Number.NaN,
  "rpoExposure.ageMs": ({ ageMs }) => ageMs ?? Number.NaN,
} satisfies Readonly<Record<string, (point: ExposurePoint) => number | null>>;

/** What faults cost a region: the worst of these recoveries. One that never ended exceeds any bound. */
export const RECOVERY_METRICS = {
  catchUpMs: (all) => largest(all.map(({ catchUpMs }) => catchUpMs ?? Number.POSITIVE_INFINITY)),
  "recovery.peakLagMs": (all) => largest(all.map(({ peakLagMs }) => peakLagMs)),
  "recovery.peakExposure.entries": (all) => largest(all.map(({ peakExposure }) => peakExposure?.entries ?? null)),
  "recovery.peakExposure.bytes": (all) =>
    largest(all.map(({ peakExposure }) => peakExposure && (peakExposure.bytes ?? Number.NaN))),
  "recovery.peakExposure.ageMs": (all) =>
    largest(all.map(({ peakExposure }) => peakExposure && (peakExposure.ageMs ?? Number.NaN))),
  "recovery.snapshots": (all) => (all.length === 0 ? null : all.filter(({ neededSnapshot }) => neededSnapshot).length),
} satisfies Readonly<Record<string, (recoveries: readonly Recovery[]) => number | null>>;

/** Of the links from one place to another: their sum, or the busiest. */
export const LINK_METRICS = {
  "link.bytes": (links) => links.reduce((sum, { bytes = 0 }) => sum + bytes, 0),
  "link.bytesPerSecond": (links) => links.reduce((sum, { bytesPerSecond = 0 }) => sum + bytesPerSecond, 0),
  "link.utilizationPercent": (links) => largest(links.map(({ utilizationPercent = 0 }) => utilizationPercent)),
} satisfies Readonly<Record<string, (links: readonly (LinkRow | LinkTraffic)[]) => number | null>>;

/** Write unavailability: the worst outage. One that never ended exceeds any bound. */
export const OUTAGE_METRICS = {
  "outages.count": (outages) => outages.length,
  "outages.rtoMs": (outages) => largest(outages.map(({ rtoMs }) => rtoMs ?? Number.POSITIVE_INFINITY)),
  "outages.detectMs": (outages) => largest(outages.map(({ detectMs }) => detectMs)),
  "outages.electMs": (outages) => largest(outages.map(({ electMs }) => electMs)),
  "outages.firstCommitMs": (outages) => largest(outages.map(({ firstCommitMs }) => firstCommitMs)),
} satisfies Readonly<Record<string, (outages: readonly Outage[]) => number | null>>;

/** Scalar metrics of the whole run. */
export const RUN_METRICS = {
  "durability.acknowledged": ({ durability }) => durability.acknowledged,
  "durability.lost": ({ durability }) => durability.lost,
  "durability.lostUncertified": ({ durability }) => durability.lostUncertified,
  "durability.datacentersDurableAtAckMin": ({ durability }) => durability.datacentersDurableAtAckMin,
  "failover.count": ({ failovers }) => failovers.length,
  "certificate.count": ({ failovers }) => failovers.filter(({ certificate }) => certificate !== null).length,
  "certificate.commits": ({ failovers }) =>
    largest(failovers.map(({ certificate }) => certificate && (certificate.commits ?? Number.NaN))),
  "certificate.oldestAgeMs": ({ failovers }) =>
    largest(failovers.map(({ certificate }) => certificate?.oldestAgeMs ?? null)),
  "certificate.spanMs": ({ failovers }) =>
    largest(failovers.map(({ certificate }) => certificate && (certificate.spanMs ?? Number.NaN))),
  "quorumMs.p50": ({ quorumMs }) => (isMeasured(quorumMs) ? quorumMs.p50 : null),
  "quorumMs.p99": ({ quorumMs }) => (isMeasured(quorumMs) ? quorumMs.p99 : null),
  "saturation.count": ({ saturation = [] }) => saturation.length,
  "saturation.lagGrowthMsPerSecond": ({ saturation = [] }) => saturation[0]?.lagGrowthMsPerSecond ?? 0,
} satisfies Readonly<
  Record<string, (run: Pick<Report, "durability" | "failovers" | "quorumMs" | "saturation">) => number | null>
>;

/** The largest of the values that apply; null if none does, and NaN if one is unknown. */
export function largest(values: readonly (number | null)[]): number | null {
  const known = values.filter((value) => value !== null);
  return known.length === 0 ? null : Math.max(...known);
}

/** The least and the most that a metric can be, given the samples that are known only within bounds. */
export function rangeOf(
  { unmeasured }: Pick<Report | RegionMetrics, "unmeasured">,
  name: string,
  value: number,
): readonly [low: number, high: number] {
  const [low, high] = unmeasured?.bounds[name] ?? (Number.isNaN(value) ? [0, null] : [value, value]);
  return [low, high ?? Number.POSITIVE_INFINITY];
}

function percentOf(part: number, whole: number): number | null {
  return whole === 0 ? null : (100 * part) / whole;
}
