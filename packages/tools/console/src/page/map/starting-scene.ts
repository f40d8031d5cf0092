// A placeholder scene from the topology, shown while the cluster starts.
import type { Topology } from "@kvorum/wan";
import type { Scene } from "../../protocol/scene.ts";

export function startingScene({ primaryRegion, regions }: Topology): Scene {
  const unknown = { lagEntries: null, ageMs: null } as const;
  return {
    atMs: 0,
    leader: null,
    term: 0,
    epoch: 0,
    primaryRegion,
    datacenters: regions.flatMap(({ region, datacenters }) =>
      datacenters.map((datacenter) => ({
        datacenter,
        region,
        part: region === primaryRegion ? "voter" : "learner",
        state: "up",
        flushMs: null,
        ...unknown,
      })),
    ),
    regions: regions.map(({ region }) => ({ region, ...unknown })),
    links: [],
    watched: null,
    run: null,
  };
}
