// Adds a datacenter to a topology or removes one, since clusters grow and shrink at run time.
import { type DatacenterId, KvorumError, type Region } from "@kvorum/base";
import { createTopology } from "./parse-topology.ts";
import { datacentersOf, regionOf, type Topology } from "./topology.ts";

/**
 * Returns the topology with `datacenter` appended to `region`, or unchanged if it is already there.
 * @throws KvorumError invalid_argument — the datacenter is in another region
 * @throws KvorumError invalid_config — the name is in use, too many datacenters, or the region has no known RTT
 */
export function withDatacenter(
  topology: Topology,
  { datacenter, region }: { readonly datacenter: DatacenterId; readonly region: Region },
): Topology {
  if (datacentersOf(topology).includes(datacenter)) {
    const found = regionOf(topology, datacenter);
    if (found !== region) {
      throw new KvorumError("invalid_argument", `${datacenter} is a datacenter of ${found}, not of ${region}`);
    }
    return topology;
  }
  const isPlaced = topology.regions.some((placement) => placement.region === region);
  const regions = isPlaced
    ? topology.regions.map((placement) =>
        placement.region === region ? { region, datacenters: [...placement.datacenters, datacenter] } : placement,
      )
    : [...topology.regions, { region, datacenters: [datacenter] }];
  const clientRegions = topology.clientRegions.filter((client) => client !== region);
  return createTopology({ ...topology, regions, clientRegions }, { source: `${topology.name} with ${datacenter}` });
}

/**
 * Returns the topology without `datacenter`. A region that loses its last one becomes a client-only region.
 * @throws KvorumError invalid_argument — the datacenter does not exist, or is the only one
 */
export function withoutDatacenter(topology: Topology, datacenter: DatacenterId): Topology {
  const left = regionOf(topology, datacenter);
  const regions = topology.regions
    .map(({ region, datacenters }) => ({ region, datacenters: datacenters.filter((other) => other !== datacenter) }))
    .filter(({ datacenters }) => datacenters.length > 0);
  const [first] = regions;
  if (first === undefined) {
    throw new KvorumError("invalid_argument", `${datacenter} is the only datacenter of ${topology.name}`);
  }
  const isEmptied = regions.length < topology.regions.length;
  return {
    ...topology,
    regions,
    // The primary region determines the voters of an empty cluster. In a running one, the log does.
    primaryRegion: isEmptied && left === topology.primaryRegion ? first.region : topology.primaryRegion,
    clientRegions: isEmptied ? [...topology.clientRegions, left] : topology.clientRegions,
    links: topology.links.filter(({ a, b }) => a !== datacenter && b !== datacenter),
  };
}
