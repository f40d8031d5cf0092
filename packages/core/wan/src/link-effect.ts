// The effect of one change on one directed link.
import { KvorumError } from "@kvorum/base";
import { type LinkChange, validateLinkChange } from "./link-change.ts";
import type { LinkConditions } from "./link-model.ts";
import { placeSuggestion } from "./suggest-place.ts";
import { clientRegionsOf, datacentersOf, type Topology } from "./topology.ts";

/** A directed link between two places: datacenters, or regions representing their clients. */
export interface LinkEnds {
  readonly from: string;
  readonly to: string;
}

/** A change with its names resolved against a topology. */
export interface ResolvedChange {
  readonly change: LinkChange;
  readonly from: ReadonlySet<string>;
  readonly to: ReadonlySet<string>;
}

export type LinkEffect =
  | { readonly kind: "none" }
  | { readonly kind: "heal" }
  | { readonly kind: "set"; readonly settings: Partial<LinkConditions> };

/** @throws KvorumError invalid_argument — an unknown name or an out-of-range setting */
export function resolveChange(topology: Topology, change: LinkChange): ResolvedChange {
  validateLinkChange(change);
  const from = placesNamed(topology, change.from);
  const to = change.to === null ? placesOutside(topology, from) : placesNamed(topology, change.to);
  return { change, from, to };
}

/** A round-trip time applies to both directions, however the change is written. All other settings are directional. */
export function effectOn(resolved: ResolvedChange, link: LinkEnds): LinkEffect {
  const { change, from, to } = resolved;
  const forwards = from.has(link.from) && to.has(link.to);
  const backwards = from.has(link.to) && to.has(link.from);
  const concerned = forwards || (change.bothWays && backwards);
  if (change.heal === true) {
    return { kind: concerned ? "heal" : "none" };
  }
  const settings: Partial<LinkConditions> = {
    ...(concerned && change.partitioned !== undefined && { partitioned: change.partitioned }),
    ...((forwards || backwards) && change.rttMs !== undefined && { oneWayMs: change.rttMs / 2 }),
    ...(concerned && change.lossPercent !== undefined && { lossPercent: change.lossPercent }),
    ...(concerned &&
      change.bandwidthBytesPerSecond !== undefined && {
        bandwidthBytesPerSecond: change.bandwidthBytesPerSecond,
        sharedQueue: forwards ? sharedQueueName(change.from, change.to) : sharedQueueName(change.to, change.from),
      }),
  };
  return Object.keys(settings).length === 0 ? { kind: "none" } : { kind: "set", settings };
}

/** A bandwidth that is given between two places is shared by all that crosses from one to the other. Null: all other places. */
export function sharedQueueName(from: string | null, to: string | null): string {
  return `${from ?? "*"}>${to ?? "*"}`;
}

/** Every directed link of a topology: between datacenters, and between clients and datacenters. */
export function linksOf(topology: Topology): readonly LinkEnds[] {
  const datacenters = datacentersOf(topology);
  const between = datacenters.flatMap((from) => datacenters.filter((to) => to !== from).map((to) => ({ from, to })));
  const withClients = clientRegionsOf(topology).flatMap((region) =>
    datacenters.flatMap((datacenter) => [
      { from: region, to: datacenter },
      { from: datacenter, to: region },
    ]),
  );
  return [...between, ...withClients];
}

/** A datacenter's name selects only itself. A region's name selects its clients and its datacenters. */
function placesNamed(topology: Topology, name: string): ReadonlySet<string> {
  const placement = topology.regions.find(({ region }) => region === name);
  if (placement !== undefined) {
    return new Set<string>([placement.region, ...placement.datacenters]);
  }
  const everyone = placesOutside(topology, new Set());
  if (!everyone.has(name)) {
    throw new KvorumError(
      "invalid_argument",
      `topology ${topology.name} has no region or datacenter ${JSON.stringify(name)}; ${placeSuggestion(name, [...everyone])}`,
    );
  }
  return new Set([name]);
}

function placesOutside(topology: Topology, inside: ReadonlySet<string>): ReadonlySet<string> {
  const everyone: readonly string[] = [...clientRegionsOf(topology), ...datacentersOf(topology)];
  return new Set(everyone.filter((place) => !inside.has(place)));
}
