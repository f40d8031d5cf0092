// The round trips that a topology's results rest on, and the line that says where they come from and how accurate they are.
import { formatMs } from "@kvorum/base";
import { createLatencyMatrix, type RoundTripOrigin } from "./latency-matrix.ts";
import { ROUND_TRIP_ERROR_PERCENT, ROUND_TRIP_SOURCES } from "./region-rtt.ts";
import type { Topology } from "./topology.ts";

/** Between two regions. */
export interface RoundTrip {
  readonly a: string;
  readonly b: string;
  readonly rttMs: number;
  readonly origin: RoundTripOrigin;
}

/** A published table has dozens of rows. */
const LISTED_MAX = 10;

/** Among the regions with datacenters, and from these clients to them. Those of the primary region come first. */
export function roundTripsOf(topology: Topology, clientRegions: readonly string[] = []): readonly RoundTrip[] {
  const { settings } = createLatencyMatrix(topology);
  const placed = [...new Set([topology.primaryRegion, ...topology.regions.map(({ region }) => region)])];
  const regions = [...new Set([...placed, ...clientRegions])];
  // A topology may give the times of a custom region per datacenter.
  const endOf = (name: string): string =>
    topology.regions.find(({ region }) => region === name)?.datacenters[0] ?? name;
  return placed.flatMap((a, i) =>
    regions.slice(i + 1).map((b) => {
      const { rttMs, origin } = settings(endOf(a), endOf(b));
      return { a, b, rttMs, origin };
    }),
  );
}

export function isBuiltIn({ origin }: Pick<RoundTrip, "origin">): boolean {
  return origin === "measured" || origin === "derived";
}

/** One line, of at most 100 columns if all times are measured. Empty without round trips. */
export function describeRoundTrips(roundTrips: readonly RoundTrip[]): string {
  const given = roundTrips.filter((it) => !isBuiltIn(it)).length;
  if (given === roundTrips.length) {
    return given === 0 ? "" : "Round trips: all from your topology.";
  }
  const { all, derived: derivedPercent } = ROUND_TRIP_ERROR_PERCENT;
  const derived = roundTrips.filter(({ origin }) => origin === "derived").map(roundTripText);
  return [
    `Round trips: ${given === 0 ? "" : `${given} of ${roundTrips.length} from your topology, the rest from `}${ROUND_TRIP_SOURCES}, typically ${all}% off.`,
    ...(derived.length === 0
      ? []
      : [`Derived from other routes, typically ${derivedPercent}% off: ${shortList(derived)}.`]),
    "Give your own as a topology's links.",
  ].join(" ");
}

export function roundTripText({ a, b, rttMs }: RoundTrip): string {
  return `${a} to ${b} ${formatMs(rttMs)}`;
}

export function shortList(items: readonly string[]): string {
  const more = items.length - LISTED_MAX;
  return `${items.slice(0, LISTED_MAX).join(", ")}${more > 0 ? ` and ${more} more` : ""}`;
}
