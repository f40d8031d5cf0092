// A worker of `kvorum run --seeds` and `kvorum sweep`.

import { shellWord } from "@kvorum/base";
import { importSampling } from "@kvorum/sampling";
import { type Report, runScenario } from "@kvorum/scenario";
import {
  hasLoadedPackages,
  type LoadedScenario,
  loadScenarioFile,
  reloaded,
  withSettings,
} from "@kvorum/scenario/loading";
import type { Settings } from "@kvorum/scenario/settings";
import { createSimCluster } from "@kvorum/sim-cluster";
import { inheritDivertedConsole } from "../frame/divert-console.ts";
import { serveTasks } from "../frame/worker-pool.ts";
import { VERSION } from "../version.ts";

export interface SeedTask {
  /** Absolute path of the scenario file. */
  readonly file: string;
  readonly seed: number;
  /** Of a point of a sweep. */
  readonly settings?: Settings;
}

const loaded = new Map<string, LoadedScenario>();

inheritDivertedConsole();
serveTasks(async ({ file, seed, settings }: SeedTask) => {
  const known = loaded.get(file);
  const scenario = await (known === undefined ? loadScenarioFile(file) : reloaded(known, "sim"));
  loaded.set(file, scenario);
  return runSeed(settings === undefined ? scenario : withSettings(scenario, settings), seed);
}, hasLoadedPackages);

async function runSeed({ file, scenario, play, topology }: LoadedScenario, seed: number): Promise<Report> {
  const { regionLeaseMs, operationsOpenMax } = scenario;
  await using cluster = await createSimCluster({ topology, seed, regionLeaseMs, operationsOpenMax });
  return await runScenario({
    importSampling,
    scenario,
    cluster,
    seed,
    ...(play === null ? {} : { play }),
    command: `npx kvorum run ${shellWord(file)} --on sim --seed ${seed}`,
    version: VERSION,
  });
}
