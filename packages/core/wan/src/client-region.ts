// Decides where a client may be, for the SDK, KV Connect, commands, scenarios and the console alike.
import { KvorumError, parseRegion, type Region } from "@kvorum/base";
import { CLOUD_REGIONS, findRegionPlace } from "./region-places.ts";
import { findCloudSuggestion, placeSuggestion } from "./suggest-place.ts";
import { clientRegionsOf, datacentersOf, type Topology } from "./topology.ts";

/** A region that the topology lists, or any cloud region if its round-trip time to every datacenter is known. */
export function isClientRegion(topology: Topology, name: string): boolean {
  const isIn = (names: readonly string[]): boolean => names.includes(name);
  return (
    isIn(clientRegionsOf(topology)) || (isIn(CLOUD_REGIONS) && isInClouds(topology) && !isIn(datacentersOf(topology)))
  );
}

/** @throws KvorumError invalid_argument — no client can be there */
export function resolveClientRegion(topology: Topology, name: string): Region {
  if (!isClientRegion(topology, name)) {
    throw new KvorumError("invalid_argument", `no region ${JSON.stringify(name)}; ${clientRegionHint(topology, name)}`);
  }
  return parseRegion(name);
}

/** What to do about a name that is no client region. */
export function clientRegionHint(topology: Topology, name: string): string {
  const listed = clientRegionsOf(topology);
  if (isInClouds(topology)) {
    return findCloudSuggestion(name, listed) ?? placeSuggestion(name, listed);
  }
  return CLOUD_REGIONS.includes(name)
    ? `there are ${listed.join(", ")}; its round-trip times to them are unknown, so add it to clientRegions and links in a topology file`
    : placeSuggestion(name, listed);
}

/** Lists those of the names that are client regions in the topology. Returns the same object if it lists them all. */
export function withClientRegions(topology: Topology, names: readonly string[]): Topology {
  const listed: readonly string[] = clientRegionsOf(topology);
  const added = [...new Set(names)].filter((name) => !listed.includes(name) && isClientRegion(topology, name));
  return added.length === 0
    ? topology
    : { ...topology, clientRegions: [...topology.clientRegions, ...added.map(parseRegion)] };
}

function isInClouds({ regions }: Topology): boolean {
  return regions.every(({ region }) => findRegionPlace(region) !== undefined);
}
