// Formats the cells of a metrics table, for the terminal and for Markdown.

import { formatPercent } from "@kvorum/base";
import { percentileText } from "./caveats.ts";
import { type RegionMetricName, sampleCountOf } from "./metrics.ts";
import type { RegionMetrics } from "./region-schema.ts";
import { withMargin } from "./uncertainty.ts";

const NOT_MEASURED = "–";

/** p50 / p99 in ms. */
export function percentilesCell(row: RegionMetrics, name: RegionMetricName): string {
  return sampleCountOf(row, name) > 0
    ? `${percentileText(row, name, "p50")} / ${percentileText(row, name, "p99")}`
    : NOT_MEASURED;
}

/** How many of the eventual reads were stale. */
export function staleCell(row: RegionMetrics): string {
  const { reads } = row.staleReads;
  return reads === 0 ? NOT_MEASURED : `${stalePercentText(row)}${row.uncertainty === undefined ? ` of ${reads}` : ""}`;
}

/** Precondition: the region had eventual reads. */
export function stalePercentText(row: RegionMetrics): string {
  const { reads, stale } = row.staleReads;
  return withMargin(row, "staleReads.percent", (100 * stale) / reads, percentText);
}

/** A share of millions of operations may be far below the two decimals of other numbers. */
export function percentText(percent: number): string {
  return percent > 0 && percent < 0.01
    ? `${percent.toLocaleString("en-US", { maximumSignificantDigits: 2 })}%`
    : formatPercent(percent, 100);
}
