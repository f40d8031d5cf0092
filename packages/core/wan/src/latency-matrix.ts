// The baseline link settings for every pair of places in a topology.
//
// A place is a datacenter, or a region representing its clients. The most specific setting wins: two datacenters, then
// a datacenter and a region, then two regions, then the built-in table.
import { KvorumError } from "@kvorum/base";
import { isClientRegion } from "./client-region.ts";
import type { LossModel } from "./link-model.ts";
import { findBuiltInRoundTrip, pairKey } from "./region-rtt.ts";
import { placeSuggestion } from "./suggest-place.ts";
import { clientRegionsOf, type LinkOverride, type Topology } from "./topology.ts";

/** The built-in table's two kinds of times; the topology's `links` or `latencies`; its `intraRegionRttMs`. */
export const ROUND_TRIP_ORIGINS = ["measured", "derived", "given", "intra-region"] as const;
export type RoundTripOrigin = (typeof ROUND_TRIP_ORIGINS)[number];

/** The profile describes the WAN. Inside a region, jitter is at most this share of the one-way delay: 0.05 ms by default. */
const INTRA_REGION_JITTER_SHARE_MAX = 0.1;

export interface LinkSettings {
  readonly rttMs: number;
  /** Standard deviation of the one-way delay. */
  readonly jitterMs: number;
  readonly origin: RoundTripOrigin;
  readonly lossPercent: number;
  readonly lossModel: LossModel | undefined;
  readonly bandwidthBytesPerSecond: number;
  /** The places between which the topology gives that bandwidth, in the order of the ends; null if it is this link's own. */
  readonly sharedBetween: readonly [string, string] | null;
  /** Whether both ends are in one region: such links have no spikes. */
  readonly withinRegion: boolean;
}

export interface LatencyMatrix {
  /**
   * The round-trip time between two places, in ms; undefined for a custom region for which the topology gives none.
   * @throws KvorumError invalid_argument — an unknown place
   */
  findRttMs(a: string, b: string): number | undefined;
  /**
   * All settings of the link between two places, the same in both directions.
   * @throws KvorumError invalid_argument — an unknown place, or no known round-trip time between them
   */
  settings(a: string, b: string): LinkSettings;
}

/** The settings that a topology can override per pair. */
type GivenSetting = Exclude<keyof LinkOverride, "a" | "b">;

export function createLatencyMatrix(topology: Topology): LatencyMatrix {
  const regions = regionsByPlace(topology);
  const overrides = new Map(topology.links.map((link) => [pairKey(link.a, link.b), link]));
  const isWithinRegion = (a: string, b: string): boolean => mustFindRegion(a) === mustFindRegion(b);
  const mustFindRegion = (place: string): string => regionOfPlace(topology, regions, place);
  const findGiving = (setting: GivenSetting, a: string, b: string): readonly [string, string] | undefined => {
    if (overrides.size === 0) {
      return undefined;
    }
    const regionA = mustFindRegion(a);
    const regionB = mustFindRegion(b);
    const specificFirst = [
      [a, b],
      [regionA, b],
      [a, regionB],
      [regionA, regionB],
    ] as const;
    return specificFirst.find((pair) => overrides.get(pairKey(...pair))?.[setting] !== undefined);
  };
  const findGiven = <Setting extends GivenSetting>(
    setting: Setting,
    a: string,
    b: string,
  ): LinkOverride[Setting] | undefined => {
    const pair = findGiving(setting, a, b);
    return pair && overrides.get(pairKey(...pair))?.[setting];
  };
  const findRoundTrip = (a: string, b: string): Pick<LinkSettings, "rttMs" | "origin"> | undefined => {
    const rttMs = findGiven("rttMs", a, b);
    if (rttMs !== undefined) {
      return { rttMs, origin: "given" };
    }
    return isWithinRegion(a, b)
      ? { rttMs: topology.intraRegionRttMs, origin: "intra-region" }
      : findBuiltInRoundTrip(mustFindRegion(a), mustFindRegion(b));
  };
  return {
    findRttMs: (a, b) => findRoundTrip(a, b)?.rttMs,
    settings: (a, b) => {
      const { rttMs, origin } = findRoundTrip(a, b) ?? refuseUnknownRtt(topology, { a, b });
      const { jitterMs } = topology.profile;
      return {
        rttMs,
        jitterMs: isWithinRegion(a, b) ? Math.min(jitterMs, (rttMs / 2) * INTRA_REGION_JITTER_SHARE_MAX) : jitterMs,
        origin,
        lossPercent: findGiven("lossPercent", a, b) ?? topology.profile.lossPercent,
        lossModel: findGiven("lossModel", a, b) ?? topology.profile.lossModel,
        // One TCP stream has a window's worth in flight per round trip.
        bandwidthBytesPerSecond:
          findGiven("bandwidthBytesPerSecond", a, b) ?? topology.profile.streamWindowBytes / (rttMs / 1e3),
        // A setting for the inside of a region describes each of its links.
        sharedBetween: isWithinRegion(a, b) ? null : (findGiving("bandwidthBytesPerSecond", a, b) ?? null),
        withinRegion: isWithinRegion(a, b),
      };
    },
  };
}

function refuseUnknownRtt(topology: Topology, { a, b }: Pick<LinkOverride, "a" | "b">): never {
  throw new KvorumError(
    "invalid_argument",
    `topology ${topology.name} gives no rttMs between ${a} and ${b}, and one of them is no cloud region`,
  );
}

/** Maps every possible link endpoint to its region. */
function regionsByPlace(topology: Topology): ReadonlyMap<string, string> {
  const regions = new Map<string, string>(clientRegionsOf(topology).map((region) => [region, region]));
  for (const { region, datacenters } of topology.regions) {
    for (const datacenter of datacenters) {
      regions.set(datacenter, region);
    }
  }
  return regions;
}

function regionOfPlace(topology: Topology, regions: ReadonlyMap<string, string>, place: string): string {
  const region = regions.get(place) ?? (isClientRegion(topology, place) ? place : undefined);
  if (region === undefined) {
    throw new KvorumError(
      "invalid_argument",
      `topology ${topology.name} has no region or datacenter ${JSON.stringify(place)}; ${placeSuggestion(place, [...regions.keys()])}`,
    );
  }
  return region;
}
