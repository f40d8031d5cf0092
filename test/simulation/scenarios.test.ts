// Every library scenario meets its expectations on virtual time under one seed. Others are in scenario-seeds.test.ts.
import { basename } from "node:path";
import { createSimCluster } from "@kvorum/cluster/emulated";
import { isReportOk, runScenario } from "@kvorum/scenario";
import { expect, test } from "vitest";
import { libraryFiles } from "../../packages/cli/src/scenario/find-scenario.ts";
import { loadScenarioFile } from "../../packages/cli/src/scenario/load-scenario-file.ts";

const FILES = libraryFiles().map((path) => ({ path, file: basename(path) }));

test.for(FILES)("scenarios: $file meets its expectations", async ({ path, file }) => {
  const { scenario, play, topology } = await loadScenarioFile(path);
  const { seed, regionLeaseMs, operationsOpenMax } = scenario;
  await using cluster = await createSimCluster({ topology, seed, regionLeaseMs, operationsOpenMax });
  const report = await runScenario({
    scenario,
    cluster,
    ...(play === null ? {} : { play }),
    command: `npx kvorum run scenarios/${file} --on sim --seed ${seed}`,
    version: "test",
  });
  expect(report.checks.filter(({ ok }) => !ok)).toEqual([]);
  expect(isReportOk(report)).toBe(true);
});
