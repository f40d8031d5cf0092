// The `lag` faults of a scene, as the list of active faults and the timeline name them.

import { formatExactMs } from "@kvorum/base";
import type { InjectedLag } from "@kvorum/wan";
import { distinctNameOf } from "./region-names.ts";
import type { Scene, SceneDatacenter } from "./scene.ts";

export interface LagFault {
  readonly description: string;
  readonly datacenters: readonly string[];
}

/** One for a region if all its datacenters that answer report the same lag, and otherwise one per datacenter. */
export function lagFaultsOf(scene: Scene): readonly LagFault[] {
  const { datacenters, primaryRegion } = scene;
  return [...Map.groupBy(datacenters, ({ region }) => region)].flatMap(([region, own]) => {
    const answering = own.filter(({ lagEntries }) => lagEntries !== null);
    const lag = answering[0]?.lag;
    const faults = answering.every((one) => one.lag === lag)
      ? faultAt(distinctNameOf(scene, region), lag, own)
      : answering.flatMap((one) => faultAt(one.datacenter, one.lag, [one]));
    // The primary region's fault is listed too, because it takes effect again after a failover.
    return region === primaryRegion
      ? faults.map((fault) => ({ ...fault, description: `${fault.description} (no effect while primary)` }))
      : faults;
  });
}

export function describeLag(lag: InjectedLag): string {
  return lag === "pause" ? "replication paused" : `replication delayed by ${formatExactMs(lag)}`;
}

function faultAt(
  name: string,
  lag: InjectedLag | undefined,
  affected: readonly SceneDatacenter[],
): readonly LagFault[] {
  const datacenters = affected.map(({ datacenter }) => datacenter);
  return lag === undefined ? [] : [{ description: `${name}: ${describeLag(lag)}`, datacenters }];
}
