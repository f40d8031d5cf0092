// --topology: the name of a preset, or a YAML file.
import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { KvorumError } from "@kvorum/base";
import { findPreset, nearestName, PRESET_NAMES, parseTopology, type Topology } from "@kvorum/wan";
import { readTextFile } from "./text-file.ts";

export const TOPOLOGY_DEFAULT = "deploy";

/**
 * Loads a topology; a preset takes precedence over a file of the same name.
 * @throws KvorumError invalid_argument — neither a preset nor a readable file
 * @throws KvorumError invalid_config — the file is not a valid topology
 */
export function loadTopology(folder: string, nameOrFile: string): Topology {
  const preset = findPreset(nameOrFile);
  if (preset !== undefined) {
    return preset;
  }
  const file = resolve(folder, nameOrFile);
  if (!existsSync(file)) {
    const nearest = nearestName(nameOrFile, PRESET_NAMES);
    const meant = nearest === undefined ? "" : `; did you mean ${nearest}?`;
    throw new KvorumError(
      "invalid_argument",
      `topology ${nameOrFile} is neither a preset (${PRESET_NAMES.join(", ")}) nor a file${meant}`,
    );
  }
  return parseTopology(readTextFile(file, nameOrFile), { fileName: nameOrFile });
}
