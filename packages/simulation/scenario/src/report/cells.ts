// Formats the cells of a metrics table, for the terminal and for Markdown.
import { formatPercent } from "@kvorum/base";
import { percentileText } from "./caveats.ts";
import { type RegionMetricName, sampleCountOf } from "./metrics.ts";
import type { RegionMetrics } from "./region-schema.ts";

const NOT_MEASURED = "–";

/** p50 / p99 in ms. */
export function percentilesCell(row: RegionMetrics, name: RegionMetricName): string {
  return sampleCountOf(row, name) > 0
    ? `${percentileText(row, name, "p50")} / ${percentileText(row, name, "p99")}`
    : NOT_MEASURED;
}

/** How many of the eventual reads were stale. */
export function staleCell({ staleReads: { reads, stale } }: RegionMetrics): string {
  return reads === 0 ? NOT_MEASURED : `${formatPercent(stale, reads)} of ${reads}`;
}
