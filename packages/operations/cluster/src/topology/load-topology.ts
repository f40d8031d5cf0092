// --topology: the name of a preset, a list of regions, or a YAML file.
import { existsSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { KvorumError, nearestName } from "@kvorum/base";
import { readTextFile } from "@kvorum/runtime/files";
import {
  findCloudSuggestion,
  findNamedTopology,
  isRegionList,
  machineSchema,
  PRESET_NAMES,
  parseTopology,
  parseYamlFile,
  REGION_LIST_EXAMPLE,
  schemaProblems,
  type Topology,
  type TopologyFiles,
  topologyFrom,
} from "@kvorum/wan";
import { parseLatencyCsv } from "./latency-csv.ts";

export const TOPOLOGY_DEFAULT = "deploy";

/**
 * Loads a topology; a preset or a region's code takes precedence over a file of the same name, and a file over a city.
 * @throws KvorumError invalid_argument — neither a preset nor a readable file
 * @throws KvorumError invalid_config — the file is not a valid topology
 */
export function loadTopology(directory: string, nameOrFile: string): Topology {
  const named = findNamedTopology(nameOrFile);
  if (named !== undefined) {
    return named;
  }
  const file = resolve(directory, nameOrFile);
  if (!existsSync(file)) {
    if (isRegionList(nameOrFile)) {
      return topologyFrom(nameOrFile);
    }
    const nearest = nearestName(nameOrFile, PRESET_NAMES);
    const meant =
      nearest === undefined
        ? (findCloudSuggestion(nameOrFile, []) ?? `for your own regions, list them: ${REGION_LIST_EXAMPLE}`)
        : `did you mean ${nearest}?`;
    throw new KvorumError(
      "invalid_argument",
      `topology ${nameOrFile} is neither a preset (${PRESET_NAMES.join(", ")}) nor a file; ${meant}`,
    );
  }
  return parseTopology(readTextFile(file, nameOrFile), { fileName: nameOrFile, files: topologyFilesIn(dirname(file)) });
}

export function topologyFilesIn(directory: string): TopologyFiles {
  const read = (name: string): string => readTextFile(resolve(directory, name), name);
  return {
    readLatencies: (name, regions) => parseLatencyCsv(read(name), name, regions),
    readMachine: (name) => {
      const file = parseYamlFile(read(name), name);
      const parsed = machineSchema.safeParse(file.value);
      if (!parsed.success) {
        throw file.errorOf(schemaProblems(parsed.error.issues, file.value));
      }
      return parsed.data;
    },
  };
}
