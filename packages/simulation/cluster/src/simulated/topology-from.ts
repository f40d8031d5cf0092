// Resolves the name of a preset, or validates the contents of a topology file.
import { KvorumError } from "@kvorum/base";
import { createTopology, findPreset, PRESET_NAMES, type Topology, type TopologyInput } from "@kvorum/wan";

/** @throws KvorumError invalid_argument, invalid_config — there is no such topology */
export function topologyFrom(topology: string | TopologyInput | Topology): Topology {
  if (typeof topology !== "string") {
    return createTopology(topology, { source: "topology" });
  }
  const preset = findPreset(topology);
  if (preset === undefined) {
    throw new KvorumError("invalid_argument", `there is no topology ${topology}; there are ${PRESET_NAMES.join(", ")}`);
  }
  return preset;
}
