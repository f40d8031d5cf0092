// Says where round-trip times come from, so that neither an estimate nor a misread row of the user's latency table goes unnoticed.
import { formatMs } from "@kvorum/base";
import { createLatencyMatrix } from "./latency-matrix.ts";
import { placeOf } from "./region-places.ts";
import { ESTIMATE_ERROR_PERCENT, estimateRttMs, measuredRegionsLike, pairKey } from "./region-rtt.ts";
import { withPlace } from "./suggest-place.ts";
import type { Topology } from "./topology.ts";

/** A published table has dozens of rows. */
const LISTED_MAX = 10;

/** Whether the table, or a link that overrides it, gives the time between two regions. */
export function isFromLatencyTable({ latencies, links }: Topology, a: string, b: string): boolean {
  const regions = Object.values(latencies?.labels ?? {});
  return (
    regions.includes(a) &&
    regions.includes(b) &&
    links.some((link) => link.rttMs !== undefined && pairKey(link.a, link.b) === pairKey(a, b))
  );
}

/** Covers the links among the regions with datacenters, and from these clients to them. Null without a table. */
export function describeLatencyTable(topology: Topology, clientRegions: readonly string[] = []): string | null {
  if (topology.latencies === undefined) {
    return null;
  }
  const { file, labels } = topology.latencies;
  const { settings } = createLatencyMatrix(topology);
  const placed = topology.regions.map(({ region }) => region);
  const regions = [...new Set([...placed, ...clientRegions])];
  const pairs = placed.flatMap((a, i) => regions.slice(i + 1).map((b) => [a, b] as const));
  const given = pairs.filter(([a, b]) => isFromLatencyTable(topology, a, b));
  const used = new Set(given.flat());
  const rows = (isUsed: boolean): readonly string[] =>
    Object.entries(labels)
      .filter(([, region]) => used.has(region) === isUsed)
      .map(([label, region]) => (label === region ? region : `${JSON.stringify(label)} as ${region}`));
  const others = pairs
    .filter((pair) => !given.includes(pair))
    .map(([a, b]) => `${a} to ${b} ${formatMs(settings(a, b).rttMs)}`);
  const sentence = (title: string, items: readonly string[]): string =>
    items.length === 0 ? "" : ` ${title}: ${shortList(items)}.`;
  return `${file} gives ${given.length} of ${pairs.length} round trips.${sentence("Rows used", rows(true))}${sentence("Not from the table", others)}${sentence("Rows not used", rows(false))}`;
}

/**
 * Warns of estimated round-trip times on the links that carry the load: from the primary region, and from these clients to their
 * nearest region. Null if there are none.
 */
export function describeEstimates(topology: Topology, clients: readonly string[] = []): string | null {
  const { settings } = createLatencyMatrix(topology);
  const placed = topology.regions.map(({ region }) => region);
  const nearest = (from: string): string =>
    placed.reduce((a, b) => (settings(from, b).rttMs < settings(from, a).rttMs ? b : a));
  const pairs = [
    ...[...placed, ...clients].map((to) => [topology.primaryRegion, to] as const),
    ...clients.map((to) => [nearest(to), to] as const),
  ].filter(([a, b]) => settings(a, b).isEstimated);
  if (pairs.length === 0) {
    return null;
  }
  const estimates = new Set(pairs.map(([a, b]) => `${a} to ${b} ${formatMs(settings(a, b).rttMs)}`));
  const substitutes = [...new Set(pairs.flat())].flatMap((region) => {
    const rttMsTo = (other: string): number => estimateRttMs(region, other) ?? Infinity;
    const measured = measuredRegionsLike(region).reduce((a, b) => (rttMsTo(b) < rttMsTo(a) ? b : a));
    return placeOf(measured) === placeOf(region) ? [] : `${withPlace(measured)} for ${region}`;
  });
  const { median, publishedMax } = ESTIMATE_ERROR_PERCENT;
  return (
    `Round trips estimated from distance, typically off by ${median}% and on some routes by ${publishedMax}%: ${[...estimates].join(", ")}. ` +
    `Give your own as links in a topology file${substitutes.length === 0 ? "" : `, or use the nearest measured region: ${shortList(substitutes)}`}.`
  );
}

export function shortList(items: readonly string[]): string {
  const more = items.length - LISTED_MAX;
  return `${items.slice(0, LISTED_MAX).join(", ")}${more > 0 ? ` and ${more} more` : ""}`;
}
