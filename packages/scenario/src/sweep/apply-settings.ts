// One point of a sweep: the scenario with some settings replaced, validated like a file.
import { KvorumError, parseDatacenterId, parseRegion } from "@kvorum/base";
import {
  type ConfigProblem,
  checkTopology,
  clientRegionsOf,
  datacentersOf,
  placeSuggestion,
  schemaProblems,
  type Topology,
  votersOf,
  withDatacenter,
} from "@kvorum/wan";
import { findRegionProblems } from "../schema/scenario-regions.ts";
import { playedScenarioSchema, type Scenario, scenarioSchema } from "../schema/scenario-schema.ts";
import { LINK_PATH, mustFindSetting, type ScenarioSource } from "./setting-paths.ts";
import type { Settings, SettingValue } from "./setting-values.ts";

export const PRIMARY_REGION_PATH = "topology.primaryRegion";

/**
 * @param loadTopology resolves a value of the setting `topology`
 * @throws KvorumError invalid_argument — an unknown path, or a value that makes the scenario invalid
 */
export function applySettings(
  source: ScenarioSource,
  settings: Settings,
  loadTopology: (name: string) => Topology,
): { readonly scenario: Scenario; readonly topology: Topology } {
  const refuse = (problems: readonly Pick<ConfigProblem, "message">[]): never => {
    throw new KvorumError("invalid_argument", `${settingsText(settings)}: ${problems[0]?.message}`);
  };
  const { topology: name, [PRIMARY_REGION_PATH]: primary, ...others } = settings;
  const named = name === undefined ? source.topology : loadTopology(String(name));
  const placed = primary === undefined ? named : withPrimaryRegion(named, String(primary), refuse);
  // The JSON round trip also separates YAML aliases, so that a path changes one place only.
  const document = JSON.parse(JSON.stringify(Object.assign({}, source.input, { topology: placed })));
  for (const [path, value] of Object.entries(others)) {
    for (const target of mustFindSetting({ ...source, topology: placed }, path).targets) {
      setAt(document, target, value);
    }
    setLink(document.topology.links, path, value);
  }
  const found = checkTopology(document.topology);
  const topology = found.ok ? found.topology : refuse(found.problems);
  const parsed = (source.isPlayed ? playedScenarioSchema : scenarioSchema).safeParse(document);
  const scenario = parsed.success ? parsed.data : refuse(schemaProblems(parsed.error.issues, document));
  const problems = findRegionProblems(scenario, topology);
  return problems.length > 0 ? refuse(problems) : { scenario, topology };
}

export function settingsText(settings: Settings): string {
  return Object.entries(settings)
    .map(([path, value]) => `${path}=${value}`)
    .join(" ");
}

/** The new primary region gets as many voters as the old one had, so that candidates tolerate the same failures. */
function withPrimaryRegion(
  topology: Topology,
  name: string,
  refuse: (problems: readonly Pick<ConfigProblem, "message">[]) => never,
): Topology {
  const regions: readonly string[] = clientRegionsOf(topology);
  if (!regions.includes(name)) {
    refuse([{ message: `topology ${topology.name} has no region "${name}"; ${placeSuggestion(name, regions)}` }]);
  }
  const region = parseRegion(name);
  const taken: readonly string[] = datacentersOf(topology);
  const present = topology.regions.find((placement) => placement.region === region)?.datacenters.length ?? 0;
  const added = [..."abcdefghijklmnopqrstuvwxyz"]
    .map((letter) => `${region}-${letter}`)
    .filter((datacenter) => !taken.includes(datacenter))
    .slice(0, Math.max(0, votersOf(topology).length - present))
    .map(parseDatacenterId);
  const grown = added.reduce((before, datacenter) => withDatacenter(before, { datacenter, region }), topology);
  return { ...grown, primaryRegion: region };
}

function setAt(parent: object, [step = "", ...rest]: readonly string[], value: SettingValue): void {
  if (rest.length === 0) {
    Reflect.set(parent, step, value);
    return;
  }
  const written: unknown = Reflect.get(parent, step);
  const child = typeof written === "object" && written !== null ? written : {};
  Reflect.set(parent, step, child);
  setAt(child, rest, value);
}

/** Does nothing unless the path names a link by its ends. */
function setLink(links: Record<string, unknown>[], path: string, value: SettingValue): void {
  const [, a, b, field] = LINK_PATH.exec(path) ?? [];
  if (field === undefined) {
    return;
  }
  const listed = links.find((link) => (link.a === a && link.b === b) || (link.a === b && link.b === a));
  if (listed === undefined) {
    links.push({ a, b, [field]: value });
  } else {
    listed[field] = value;
  }
}
