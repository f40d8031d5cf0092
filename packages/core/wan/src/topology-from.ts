// The forms of a topology that need no file: a preset's name, a list of cloud regions, or the contents of a topology file.
import { KvorumError } from "@kvorum/base";
import { createTopology } from "./parse-topology.ts";
import { PRESET_NAMES, type TopologyInput } from "./preset-files.ts";
import { findPreset } from "./presets.ts";
import { CLOUD_REGIONS, placeOf } from "./region-places.ts";
import { measuredRegionsLike } from "./region-rtt.ts";
import { findCloudSuggestion } from "./suggest-place.ts";
import type { Topology } from "./topology.ts";

/** As in the preset `deploy`. */
const DATACENTER_LETTERS = { primary: ["a", "b", "c"], other: ["a", "b"] };

export const REGION_LIST_EXAMPLE = "us-east-1,eu-central-1,ap-south-1";

/** @throws KvorumError invalid_argument, invalid_config — there is no such topology */
export function topologyFrom(topology: string | readonly string[] | TopologyInput | Topology): Topology {
  if (typeof topology !== "string") {
    return Array.isArray(topology) ? topologyOfRegions(topology) : createTopology(topology, { source: "topology" });
  }
  const found = findNamedTopology(topology);
  if (found === undefined) {
    throw new KvorumError(
      "invalid_argument",
      `there is no topology ${topology}; there are ${PRESET_NAMES.join(", ")}, and lists of regions such as ${REGION_LIST_EXAMPLE}`,
    );
  }
  return found;
}

/**
 * A preset, or cloud regions separated by commas with the primary first. Undefined for any other text, such as a path.
 * @throws KvorumError invalid_argument — a list with an unknown or a repeated region
 */
export function findNamedTopology(text: string): Topology | undefined {
  const isList = CLOUD_REGIONS.includes(text) || (text.includes(",") && !/[./\\]/.test(text));
  return isList ? topologyOfRegions(text.split(",").map((name) => name.trim())) : findPreset(text);
}

function topologyOfRegions(names: readonly string[]): Topology {
  const problem = findListProblem(names);
  if (problem !== undefined) {
    throw new KvorumError("invalid_argument", `the list of regions "${names.join(",")}" ${problem}`);
  }
  const [primaryRegion = "", ...others] = names;
  const places = names.map(placeOf);
  const input: TopologyInput = {
    name: others.length === 0 ? primaryRegion : `${primaryRegion}-and-${others.length}-more`,
    primaryRegion,
    regions: names.map((region, i) => ({
      region,
      datacenters: DATACENTER_LETTERS[i === 0 ? "primary" : "other"].map((letter) => `${region}-${letter}`),
    })),
    clientRegions: measuredRegionsLike(primaryRegion).filter((region) => !places.includes(placeOf(region))),
  };
  return createTopology(input, { source: "topology" });
}

function findListProblem(names: readonly string[]): string | undefined {
  if (names.length === 0 || names.includes("")) {
    return `has an empty name; write the regions without spaces, the primary first: ${REGION_LIST_EXAMPLE}`;
  }
  const unknown = names.find((name) => !CLOUD_REGIONS.includes(name));
  if (unknown !== undefined) {
    const known = names.filter((name) => CLOUD_REGIONS.includes(name));
    const suggestion = findCloudSuggestion(unknown, known) ?? `use region codes, as in ${REGION_LIST_EXAMPLE}.`;
    return `has "${unknown}", which is no region of AWS, Google Cloud or Azure; ${suggestion} A custom region needs a topology file with its round-trip times.`;
  }
  const repeated = names.find((name, i) => names.indexOf(name) < i);
  return (
    repeated && `has ${repeated} twice; name each region once, or use a topology file to give a region more datacenters`
  );
}
