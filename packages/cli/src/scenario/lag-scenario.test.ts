import { loadScenario } from "@kvorum/scenario";
import { loadScenarioFile } from "@kvorum/scenario/loading";
import { expect, test } from "vitest";
import { lagScenarioOf } from "./lag-scenario.ts";
import { LAG_SCENARIO_FILE } from "./scenario-command.ts";

test("lagScenarioOf: for deploy it is the built-in file", async () => {
  const { scenario, topology } = await loadScenarioFile(LAG_SCENARIO_FILE);
  expect(loadScenario(JSON.stringify({ name: scenario.name, ...lagScenarioOf(topology) }))).toEqual(scenario);
});
