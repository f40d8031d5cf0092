// Random targets, for the planners of the simulator and of scenarios.
import { type DatacenterId, mustExist, type Prng } from "@kvorum/base";
import { datacentersOf, type Topology } from "@kvorum/wan";
import type { LinkEnds } from "./targets.ts";

export function drawOne<T>(random: Prng, from: readonly T[]): T {
  return mustExist(from[random.integer(0, from.length - 1)], "drawn item");
}

/** A datacenter and everyone else, two datacenters, a region and everyone else, or two regions. */
export function drawLink(random: Prng, topology: Topology, drawDatacenter: () => DatacenterId): LinkEnds {
  const regions = topology.regions.map(({ region }) => region);
  const isRegional = regions.length > 1 && random.float() < 0.35;
  const places: readonly string[] = isRegional ? regions : datacentersOf(topology);
  const a = isRegional ? drawOne(random, regions) : drawDatacenter();
  const others = places.filter((place) => place !== a);
  return { a, b: others.length === 0 || random.float() < 0.5 ? null : drawOne(random, others) };
}
