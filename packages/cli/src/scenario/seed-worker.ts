// A worker of `kvorum run --seeds`.
import { createSimCluster } from "@kvorum/cluster/emulated";
import { type Report, runScenario } from "@kvorum/scenario";
import { serveTasks } from "../frame/worker-pool.ts";
import { VERSION } from "../version.ts";
import { type LoadedScenario, loadScenarioFile } from "./load-scenario-file.ts";

export interface SeedTask {
  /** Absolute path of the scenario file. */
  readonly file: string;
  readonly seed: number;
}

const loaded = new Map<string, LoadedScenario>();

serveTasks(async ({ file, seed }: SeedTask) => {
  const scenario = loaded.get(file) ?? (await loadScenarioFile(file));
  loaded.set(file, scenario);
  return runSeed(scenario, file, seed);
});

async function runSeed({ scenario, play, topology }: LoadedScenario, file: string, seed: number): Promise<Report> {
  const { regionLeaseMs, operationsOpenMax } = scenario;
  await using cluster = await createSimCluster({ topology, seed, regionLeaseMs, operationsOpenMax });
  return await runScenario({
    scenario,
    cluster,
    seed,
    ...(play === null ? {} : { play }),
    command: `npx kvorum run ${file} --on sim --seed ${seed}`,
    version: VERSION,
  });
}
