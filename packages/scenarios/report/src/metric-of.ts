// Finds the row of the metric that an expectation names.
import { assert } from "@kvorum/base";
import type { MetricRow } from "./metric-row.ts";
import { CLIENT_COUNT, FUNCTION_COUNT, LATENCY, type MetricTraits, RUN_COUNT, RUN_DURATION } from "./metric-traits.ts";
import {
  EXPOSURE_METRICS,
  FUNCTION_COUNTS,
  LINK_METRICS,
  OUTAGE_METRICS,
  RECOVERY_METRICS,
  REGION_COUNTS,
  RUN_METRICS,
} from "./metrics.ts";
import { REGION_METRICS } from "./region-metrics.ts";
import { ROUTE_COUNTS } from "./route-metrics.ts";

export type Metric = MetricTraits & Pick<MetricRow<never, unknown>, "unit" | "size">;

/** The fields of an expectation that name its metric. */
interface Named {
  readonly metric: string;
  readonly percentile?: string | undefined;
  /** Of `timeAboveMs`: a metric, perhaps with a percentile, such as `writeMs.p99`. */
  readonly of?: string | undefined;
}

/** Metrics that need a parameter to be read, and so are in no table. */
const WITH_PARAMETERS: Readonly<Record<string, Metric>> = {
  functionMs: { ...LATENCY, unit: "ms", measuredBy: "functions" },
  routeMs: { ...LATENCY, unit: "ms", measuredBy: "functions" },
  "function.statusPercent": { ...FUNCTION_COUNT, unit: "percent" },
  "operations.errors": { ...CLIENT_COUNT, unit: "number" },
  visibleShare: { ...RUN_COUNT, unit: "number", measuredBy: "probe", followsDelay: true, whenSlower: "shrinks" },
  workload: { ...RUN_COUNT, unit: "number" },
};

const BY_NAME = new Map<string, Metric>([
  ...REGION_METRICS.map((row) => [row.name, { ...row, unit: "ms" }] as const),
  ...[
    REGION_COUNTS,
    FUNCTION_COUNTS,
    ROUTE_COUNTS,
    EXPOSURE_METRICS,
    RECOVERY_METRICS,
    LINK_METRICS,
    OUTAGE_METRICS,
    RUN_METRICS,
    WITH_PARAMETERS,
  ].flatMap((table) => Object.entries<Metric>(table)),
]);

/**
 * A number of samples, or a time above a threshold, has the source of the metric that it is about. Its value is another quantity, to which
 * that metric's unit and errors do not apply.
 */
export function metricOf({ metric, percentile, of }: Named): Metric {
  const name = of ?? metric;
  const row = BY_NAME.get(name) ?? BY_NAME.get(name.slice(0, name.lastIndexOf(".")));
  assert(row !== undefined, `the metric ${name} has a row`);
  const { measuredBy, endsAt, followsDelay } = row;
  if (of !== undefined) {
    return { ...RUN_DURATION, unit: "ms", measuredBy, endsAt, followsDelay };
  }
  return percentile === "count" ? { ...RUN_COUNT, unit: "number", measuredBy, endsAt, followsDelay } : row;
}
