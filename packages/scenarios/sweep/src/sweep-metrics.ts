// The results of the whole cluster that a sweep takes from each run, with their labels.

export interface SweepMetric {
  readonly name: string;
  /** In tables. */
  readonly heading: string;
  readonly unit: "ms" | "%" | "entries" | "count" | "kB/s";
  readonly meaning: string;
}

const LATENCY = "of each operation in each region, weighted by its share of the traffic";
const FUNCTION = "of the slowest function workload, in the region where it is slowest";
const LAG = "replication lag of the region that is furthest behind";
const UTILIZATION = "utilization in the datacenter where it is highest";

/** Only in sweep.json and sweep.csv: a mean of percentiles hides a slow region, so no table or chart shows it. */
export const UNSHOWN_METRICS: readonly string[] = ["weightedLatencyMs.p99"];

export const SWEEP_METRICS: readonly SweepMetric[] = (
  [
    ["timeAboveMs", "time above", "ms", "the time above the threshold of an expectation; of several, the longest"],
    ["functionMs.p50", "function p50", "ms", `the p50 ${FUNCTION}`],
    ["functionMs.p99", "function p99", "ms", `the p99 ${FUNCTION}`],
    ["weightedLatencyMs.p50", "weighted p50", "ms", `the p50 ${LATENCY}`],
    ["slowestLatencyMs.p99", "slowest p99", "ms", "the highest p99 of any operation in any client region"],
    ["replicationLagMs.p50", "lag p50", "ms", LAG],
    ["replicationLagMs.p99", "lag p99", "ms", LAG],
    ["link.utilizationPercent", "busiest link", "%", "utilization of the busiest link between datacenters"],
    ["shipped.kilobytesPerSecond", "shipped", "kB/s", "traffic between the datacenters of different regions"],
    ["cpu.utilizationPercent", "busiest CPU", "%", UTILIZATION],
    ["disk.utilizationPercent", "busiest disk", "%", UTILIZATION],
    [
      "atRisk.ageMs",
      "data at risk",
      "ms",
      "age of the oldest commit that no other region had on disk, at the worst moment",
    ],
    [
      "atRisk.entries",
      "entries at risk",
      "entries",
      "log entries that no other region had on disk, at the worst moment",
    ],
    [
      "operations.failedPercent",
      "failed",
      "%",
      "share of the operations that failed; they count as slower than all others",
    ],
    ["outages.rtoMs", "outage", "ms", "the longest time without an acknowledged write"],
    ["catchUpMs", "catch-up", "ms", "the longest time from the end of a fault until a region had caught up"],
    ["recovery.peakLagMs", "peak lag", "ms", "the highest lag of any region after a fault"],
    ["recovery.peakExposure.entries", "peak backlog", "entries", "the most that a region lacked after a fault"],
    ["recovery.snapshots", "snapshots", "count", "how often a region needed a snapshot after a fault"],
  ] as const
).map(([name, heading, unit, meaning]) => ({ name, heading, unit, meaning }));
