// Says which round-trip times come from the user's latency table, so that a row that was not understood does not go unnoticed.
import { formatMs } from "@kvorum/base";
import { createLatencyMatrix } from "./latency-matrix.ts";
import { pairKey } from "./region-rtt.ts";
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

export function shortList(items: readonly string[]): string {
  const more = items.length - LISTED_MAX;
  return `${items.slice(0, LISTED_MAX).join(", ")}${more > 0 ? ` and ${more} more` : ""}`;
}
