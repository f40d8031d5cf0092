// Formats a result with its unit, its range and its marks, for tables and sentences.

import { formatMs, formatPercent } from "@kvorum/base";
import type { Bounds } from "./bounds.ts";
import { isAmongFailures, marksOf } from "./caveats.ts";
import type { Unit } from "./metric-row.ts";
import {
  CLUSTER_METRICS,
  EXPOSURE_METRICS,
  FUNCTION_COUNTS,
  LINK_METRICS,
  OUTAGE_METRICS,
  PERCENTILES,
  RECOVERY_METRICS,
  REGION_COUNTS,
  RUN_METRICS,
} from "./metrics.ts";
import { REGION_METRICS } from "./region-metrics.ts";
import type { Result } from "./results.ts";
import { ROUTE_COUNTS } from "./route-metrics.ts";
import { type Format, formatRange } from "./uncertainty.ts";

export const NOT_MEASURED = "–";

const FORMATS: Readonly<Record<Unit, Format>> = {
  ms: formatMs,
  percent: percentText,
  number: (value) => value.toLocaleString("en-US"),
};

const TABLES = [
  CLUSTER_METRICS,
  EXPOSURE_METRICS,
  FUNCTION_COUNTS,
  LINK_METRICS,
  OUTAGE_METRICS,
  RECOVERY_METRICS,
  REGION_COUNTS,
  ROUTE_COUNTS,
  RUN_METRICS,
];
const DISTRIBUTIONS = [...REGION_METRICS.map(({ name }) => name), "functionMs", "routeMs"];
const UNITS: ReadonlyMap<string, Unit> = new Map([
  ...TABLES.flatMap((table) => Object.entries(table).map(([name, { unit }]) => [name, unit] as const)),
  ...DISTRIBUTIONS.flatMap((name) => PERCENTILES.map((percentile) => [`${name}.${percentile}`, "ms"] as const)),
]);

/** A summary puts a function's name before its metric's. The results without a row count samples, errors or a workload's events. */
export function formatOf(name: string): Format {
  return FORMATS[UNITS.get(name.slice(name.lastIndexOf(" ") + 1)) ?? "number"];
}

/** With its caveats in words, so that it needs no footnote. */
export function resultText(result: Result | undefined): string {
  if (result === undefined || isAmongFailures(result)) {
    return markedText(result);
  }
  const notes = (result.samples?.caveats ?? []).map((it) =>
    it === "scheduling" ? "noisy" : `n=${result.samples?.count}`,
  );
  return `${formatRange(result, formatOf(result.name))}${notes.length === 0 ? "" : ` (${notes.join(", ")})`}`;
}

/** With its caveats as marks, for a table that has their legend. */
export function markedText(result: Result | undefined): string {
  if (result === undefined) {
    return NOT_MEASURED;
  }
  return `${isAmongFailures(result) ? "" : formatRange(result, formatOf(result.name))}${marksOf(result)}`;
}

/** A count with its range, and with its noun if one is given. */
export function countText(count: Bounds, noun?: string): string {
  const text = formatRange(count, FORMATS.number);
  return noun === undefined ? text : `${text} ${noun}${text === "1" ? "" : "s"}`;
}

/** A share of millions of operations may be far below the two decimals of other numbers. */
export function percentText(percent: number): string {
  return percent > 0 && percent < 0.01
    ? `${percent.toLocaleString("en-US", { maximumSignificantDigits: 2 })}%`
    : formatPercent(percent, 100);
}
