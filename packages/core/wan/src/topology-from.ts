// The forms of a topology that need no file: a preset's name, a list of cloud regions, or the contents of a topology file.
import { KvorumError } from "@kvorum/base";
import { createTopology } from "./parse-topology.ts";
import { PRESET_NAMES, type TopologyInput } from "./preset-files.ts";
import { findPreset } from "./presets.ts";
import { isRegionList, parseRegionList, REGION_LIST_EXAMPLE } from "./region-list.ts";
import { CLOUD_REGIONS, DEFAULT_CLIENT_REGIONS, findCloud, findRegionPlace, placeOf } from "./region-places.ts";
import type { Topology } from "./topology.ts";

/** As in the preset `deploy`. */
const DATACENTER_LETTERS = { primary: ["a", "b", "c"], other: ["a", "b"] };

/** @throws KvorumError invalid_argument, invalid_config — there is no such topology */
export function topologyFrom(topology: string | readonly string[] | TopologyInput | Topology): Topology {
  if (typeof topology !== "string") {
    return Array.isArray(topology) ? topologyOfRegions(topology) : createTopology(topology, { source: "topology" });
  }
  const found = findPreset(topology) ?? (isRegionList(topology) ? topologyOfRegions(topology) : undefined);
  if (found === undefined) {
    throw new KvorumError(
      "invalid_argument",
      `there is no topology ${topology}; there are ${PRESET_NAMES.join(", ")}, and lists of regions such as ${REGION_LIST_EXAMPLE}`,
    );
  }
  return found;
}

/**
 * A preset, or cloud regions separated by commas with the primary first. Undefined for any other text, since it may be a path:
 * `topologyFrom` also takes "Tokyo".
 * @throws KvorumError invalid_argument — a list with an unknown, an ambiguous or a repeated region
 */
export function findNamedTopology(text: string): Topology | undefined {
  const isList = CLOUD_REGIONS.includes(text) || (text.includes(",") && !/[./\\]/.test(text));
  return isList ? topologyOfRegions(text) : findPreset(text);
}

function topologyOfRegions(list: string | readonly string[]): Topology {
  const names = parseRegionList(list);
  const repeated = names.find((name, i) => names.indexOf(name) < i);
  if (repeated !== undefined) {
    throw new KvorumError(
      "invalid_argument",
      `the list of regions ${JSON.stringify(String(list))} has ${repeated} twice; name each region once, or use a topology file to give a region more datacenters`,
    );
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
    clientRegions: clientRegionsLike(primaryRegion).filter((region) => !places.includes(placeOf(region))),
  };
  return createTopology(input, { source: "topology" });
}

/** The default client regions, in the cloud of `region` where it has one in the same place. */
function clientRegionsLike(region: string): readonly string[] {
  return DEFAULT_CLIENT_REGIONS.map(
    (client) => findRegionPlace(client)?.regions.find((it) => findCloud(it) === findCloud(region)) ?? client,
  );
}
