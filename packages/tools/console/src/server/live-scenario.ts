// A scenario that a page runs on a live cluster. It gets the mapping and the refusals of `kvorum run --cluster`.

import type { LiveCluster } from "@kvorum/launchers";
import { loadScenario } from "@kvorum/scenario";
import { findScenario, isBuiltIn, LIBRARY_DIRECTORY } from "@kvorum/scenario/find";
import { loadScenarioFile, onTopology, requireCapabilities } from "@kvorum/scenario/loading";
import { importScripts } from "@kvorum/scripts";
import type { PageScenario } from "../controller/scenario-manager.ts";

/**
 * The text is that of a built-in scenario only if the user has not changed it.
 * @throws KvorumError invalid_config, invalid_argument — the text is invalid, or the built-in scenario cannot work on this cluster
 */
export async function loadForCluster(cluster: LiveCluster, text: string): Promise<PageScenario> {
  const scenario = loadScenario(text, "scenario");
  const file = findScenario(LIBRARY_DIRECTORY, scenario.name);
  const builtIn = isBuiltIn(file) ? await loadScenarioFile(file, importScripts, "live") : undefined;
  if (builtIn?.text !== text) {
    return { scenario, notes: [] };
  }
  const [{ primaryRegion }, { enabled: isWanEmulated }] = await Promise.all([cluster.status(), cluster.links()]);
  const loaded = onTopology(builtIn, cluster.topology, { isWanEmulated });
  await requireCapabilities({ record: cluster.record, primaryRegion, isWanEmulated }, loaded);
  return { scenario: loaded.scenario, notes: loaded.mapping?.notes ?? [] };
}
