// The presets as topologies.
import { KvorumError } from "@kvorum/base";
import { createTopology } from "./parse-topology.ts";
import { PRESET_FILES, PRESET_NAMES } from "./preset-files.ts";
import type { Topology } from "./topology.ts";

/** A topology by name; undefined for an unknown name. */
export function findPreset(name: string): Topology | undefined {
  const preset = PRESET_FILES.get(name);
  return preset === undefined ? undefined : createTopology(preset, { source: `preset ${name}` });
}

/** @throws KvorumError invalid_argument — no preset has that name */
export function mustFindPreset(name: string): Topology {
  const preset = findPreset(name);
  if (preset === undefined) {
    throw new KvorumError("invalid_argument", `there is no topology ${name}; there are ${PRESET_NAMES.join(", ")}`);
  }
  return preset;
}
