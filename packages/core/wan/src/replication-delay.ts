// The deliberate delays of a topology's regions.
import { formatExactMs, type Region } from "@kvorum/base";
import { placeOf } from "./region-places.ts";
import type { Topology } from "./topology.ts";

/** A region of a topology, or the status of one of its datacenters. */
interface MaybeDelayed {
  readonly region: string;
  readonly replicationDelayMs?: number | undefined;
}

/** In ms; 0 without a delay. It has no effect while the region is the primary. */
export function replicationDelayMsOf({ regions }: { readonly regions: readonly MaybeDelayed[] }, name: string): number {
  return regions.find(({ region }) => region === name)?.replicationDelayMs ?? 0;
}

/** In ms; 0 if no region has a delay. */
export function longestDelayMsOf({ regions }: Topology): number {
  return Math.max(...regions.map(({ replicationDelayMs = 0 }) => replicationDelayMs));
}

/** Replaces the delay of every region. A delay of 0 is omitted, since releases up to 0.9.0 refuse the field. */
export function withReplicationDelays(topology: Topology, delayMsOf: (region: Region) => number): Topology {
  const regions = topology.regions.map(({ region, datacenters }) => {
    const replicationDelayMs = delayMsOf(region);
    return { region, datacenters, ...(replicationDelayMs > 0 && { replicationDelayMs }) };
  });
  return { ...topology, regions };
}

/** One sentence for each delayed region, or several if its datacenters have different settings. */
export function describeDelays(places: readonly MaybeDelayed[]): readonly string[] {
  const sentences = places.flatMap(({ region, replicationDelayMs }) =>
    replicationDelayMs
      ? `${placeOf(region)} applies writes ${formatExactMs(replicationDelayMs)} late, on purpose.`
      : [],
  );
  return [...new Set(sentences)];
}
