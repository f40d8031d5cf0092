// The page receives the round trips that it shows, so that it does not download the table of all regions.
import { createLatencyMatrix, type Topology } from "@kvorum/wan";

/** In ms, by the names of two regions with datacenters; null if unknown. */
export type RoundTripsMs = Readonly<Record<string, Readonly<Record<string, number | null>>>>;

export function roundTripsMsOf(topology: Topology): RoundTripsMs {
  const { findRttMs } = createLatencyMatrix(topology);
  const regions = topology.regions.map(({ region }) => region);
  return Object.fromEntries(
    regions.map((a) => [a, Object.fromEntries(regions.map((b) => [b, findRttMs(a, b) ?? null]))]),
  );
}

/** The other regions with datacenters, the nearest first. */
export function regionsByDistance(roundTripsMs: RoundTripsMs, from: string): readonly string[] {
  return Object.entries(roundTripsMs[from] ?? {})
    .filter(([region]) => region !== from)
    .toSorted(([, aMs], [, bMs]) => (aMs ?? 0) - (bMs ?? 0))
    .map(([region]) => region);
}
