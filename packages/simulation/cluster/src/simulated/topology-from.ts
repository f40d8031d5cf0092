// Resolves the name of a preset, or validates the contents of a topology file.
import { createTopology, mustFindPreset, type Topology, type TopologyInput } from "@kvorum/wan";

/** @throws KvorumError invalid_argument, invalid_config — there is no such topology */
export function topologyFrom(topology: string | TopologyInput | Topology): Topology {
  return typeof topology === "string" ? mustFindPreset(topology) : createTopology(topology, { source: "topology" });
}
