// Formats the cells of a metrics table, for the terminal and for Markdown.
import { formatNumber, formatPercent } from "@kvorum/base";
import type { Distribution } from "@kvorum/measurements";
import { isMeasured } from "./metrics.ts";
import type { RegionMetrics } from "./region-schema.ts";

const NOT_MEASURED = "–";

/** p50 / p99 in ms. */
export function percentilesCell(distribution: Distribution | null): string {
  return isMeasured(distribution)
    ? `${formatNumber(distribution.p50)} / ${formatNumber(distribution.p99)}`
    : NOT_MEASURED;
}

/** How many of the eventual reads were stale. */
export function staleCell({ staleReads: { reads, stale } }: RegionMetrics): string {
  return reads === 0 ? NOT_MEASURED : `${formatPercent(stale, reads)} of ${reads}`;
}
