// Defines every distribution of a region once: its name, traits and labels. metrics.ts has the scalar metrics.
import type { Distribution } from "@kvorum/measurements";
import { AGE, FROM_ACKNOWLEDGEMENT, LAG, LATENCY, type MetricTraits } from "./metric-traits.ts";
import type { RegionMetrics } from "./region-schema.ts";

/** The distribution fields of a region's row, and one nested field. */
export type RegionMetricName =
  | {
      [Name in keyof RegionMetrics]-?: RegionMetrics[Name] extends Distribution | null ? Name : never;
    }[keyof RegionMetrics]
  | "staleReads.stalenessMs";

export interface RegionMetric extends MetricTraits {
  readonly name: RegionMetricName;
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
    ...LATENCY,
    roundTripsMin: 1,
    flushWaits: 2,
    heading: "write",
    meaning: "from a write's scheduled start to its acknowledgement",
  },
  {
    name: "strongReadMs",
    ...LATENCY,
    roundTripsMin: 1,
    flushWaits: 2,
    heading: "strong read",
    meaning: "from the read's scheduled start to its response",
  },
  {
    name: "sessionReadMs",
    ...LATENCY,
    followsDelay: true,
    heading: "session read",
    meaning: "from the read's scheduled start to its response, including the wait for the session's bookmark",
  },
  {
    name: "boundedReadMs",
    ...LATENCY,
    followsDelay: true,
    heading: "bounded read",
    meaning: "from the read's scheduled start to its response, from a sufficiently fresh replica or from the leader",
  },
  {
    name: "eventualReadMs",
    ...LATENCY,
    flushWaits: 0,
    heading: "eventual read",
    meaning: "from the read's scheduled start to its response, from the nearest live replica",
  },
  {
    name: "listMs",
    ...LATENCY,
    heading: "list",
    meaning: "from the scheduled start of a list page to its response",
  },
  {
    name: "transactionMs",
    ...LATENCY,
    roundTripsMin: 2,
    heading: "transaction",
    meaning: "from the scheduled start of a read-modify-write to the write's acknowledgement, including retries",
  },
  {
    name: "queueDeliveryMs",
    ...FROM_ACKNOWLEDGEMENT,
    heading: "queue delivery",
    meaning: "from the acknowledgement of an enqueue, or its due time, to a listener's handler",
  },
  {
    name: "watchMs",
    ...FROM_ACKNOWLEDGEMENT,
    followsDelay: true,
    heading: "watch",
    meaning: "from the acknowledgement of a write to the watcher's notification",
  },
  {
    name: "shipLagMs",
    ...LAG,
    endsAt: "received",
    followsDelay: false,
    flushWaits: 2,
    heading: "ship lag",
    meaning: "from an entry's commit until a datacenter here has received it",
    isDetail: true,
  },
  {
    name: "durableLagMs",
    ...LAG,
    endsAt: "flushed",
    followsDelay: false,
    heading: "durable lag",
    meaning: "from an entry's commit until it is on disk at a datacenter here",
    isDetail: true,
  },
  {
    name: "replicationLagMs",
    ...LAG,
    heading: "replication lag",
    meaning: "from an entry's commit until a datacenter here has applied it; every entry counts",
  },
  {
    name: "timeToVisibleMs",
    ...FROM_ACKNOWLEDGEMENT,
    measuredBy: "probe",
    followsDelay: true,
    heading: "time to visible",
    meaning: "from a write's acknowledgement to the first eventual read here that returns it, by a probe",
  },
  {
    name: "staleReads.stalenessMs",
    ...AGE,
    measuredBy: "eventual-reads",
    followsDelay: true,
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
