// A scenario with the settings of `run --set` and `--lag`. Unlike a point of a sweep, a built-in scenario keeps checks that fit its regions.
import { isLagPath, isTopologyPath, mustFindSetting } from "../settings/setting-paths.ts";
import type { Settings } from "../settings/setting-values.ts";
import { isBuiltIn } from "./find-scenario.ts";
import { type LoadedScenario, withSettings } from "./load-scenario-file.ts";
import { loadOnTopology } from "./on-topology.ts";

/** @throws KvorumError invalid_argument — an unknown path, or a value that makes the scenario invalid */
export async function withOverrides(loaded: LoadedScenario, settings: Settings): Promise<LoadedScenario> {
  const paths = Object.keys(settings);
  if (paths.length === 0) {
    return loaded;
  }
  for (const path of paths) {
    mustFindSetting({ ...loaded, isPlayed: loaded.play !== null }, path);
  }
  // The bounds of a built-in scenario are derived from its topology.
  const mapped =
    isBuiltIn(loaded.file) && paths.some(isTopologyPath)
      ? await loadOnTopology(loaded.file, loaded.importScripts, withSettings(loaded, settings).topology)
      : loaded;
  const changed = withSettings(mapped, settings);
  const { expectations } = changed.scenario;
  const linkChecks = mapped.scenario.expectations.slice(expectations.length);
  // Those checks assume the links and the machine of the scenario's file.
  if (
    mapped.mapping &&
    linkChecks.length > 0 &&
    paths.some((it) => isTopologyPath(it) && !isLagPath(it) && !it.endsWith(".replicationDelayMs"))
  ) {
    const notes = [
      ...mapped.mapping.notes,
      "The checks that are derived from the links were omitted, because --set changes the topology.",
    ];
    return { ...changed, mapping: { ...mapped.mapping, notes } };
  }
  return { ...changed, scenario: { ...changed.scenario, expectations: [...expectations, ...linkChecks] } };
}

/**
 * A point of a sweep that has overrides too. They are applied again with its settings, since those may move the primary region.
 * @throws as withOverrides
 */
export async function withPoint(
  loaded: LoadedScenario,
  { overrides, settings }: { readonly overrides: Settings; readonly settings: Settings },
): Promise<LoadedScenario> {
  return withSettings(await withOverrides(loaded, overrides), { ...overrides, ...settings });
}
