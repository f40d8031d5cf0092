// Says which round-trip times come from the user's latency table, so that a misread row does not go unnoticed.
import { pairKey } from "./region-rtt.ts";
import { roundTripsOf, roundTripText, shortList } from "./round-trips.ts";
import type { Topology } from "./topology.ts";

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
  const pairs = roundTripsOf(topology, clientRegions);
  const given = pairs.filter(({ a, b }) => isFromLatencyTable(topology, a, b));
  const used = new Set(given.flatMap(({ a, b }) => [a, b]));
  const rows = (isUsed: boolean): readonly string[] =>
    Object.entries(labels)
      .filter(([, region]) => used.has(region) === isUsed)
      .map(([label, region]) => (label === region ? region : `${JSON.stringify(label)} as ${region}`));
  const others = pairs.filter((pair) => !given.includes(pair)).map(roundTripText);
  const sentence = (title: string, items: readonly string[]): string =>
    items.length === 0 ? "" : ` ${title}: ${shortList(items)}.`;
  return `${file} gives ${given.length} of ${pairs.length} round trips.${sentence("Rows used", rows(true))}${sentence("Not from the table", others)}${sentence("Rows not used", rows(false))}`;
}
