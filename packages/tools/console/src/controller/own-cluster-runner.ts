// Runs scenarios on a cluster that has no other data. The playground downloads this module only when it runs one.
import type { Cluster } from "@kvorum/cluster";
import { loadScenario, runScenario, type Scenario } from "@kvorum/scenario";
import type { ScenarioRunner } from "./scenario-manager.ts";

/** @throws KvorumError invalid_config */
export function scenarioOf(text: string): Scenario {
  return loadScenario(text, "scenario");
}

export function ownClusterRunner(cluster: Cluster): ScenarioRunner {
  return {
    load: (text) => ({ scenario: scenarioOf(text), notes: [] }),
    run: (options) => runScenario({ ...options, cluster }),
  };
}
