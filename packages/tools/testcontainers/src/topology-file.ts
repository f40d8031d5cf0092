// Writes a topology file into a container. JSON is valid YAML, so the format is that of a hand-written file.
import type { Topology, TopologyInput } from "@kvorum/wan";

export interface TopologyFile {
  /** The file's path in the container: the variable KVORUM_TOPOLOGY. */
  readonly target: string;
  readonly content: string;
}

export function topologyFile(topology: Topology | TopologyInput): TopologyFile {
  return { target: "/etc/kvorum/topology.yaml", content: JSON.stringify(topology) };
}
