// A worker of `kvorum run --seeds` and `kvorum sweep`.

import { importSampling } from "@kvorum/sampling";
import { type Report, runScenario } from "@kvorum/scenario";
import { isBuiltIn } from "@kvorum/scenario/find";
import {
  type LoadedScenario,
  loadOnTopology,
  reloaded,
  requireMeasurable,
  withLoadingNotes,
  withOverrides,
  withPoint,
} from "@kvorum/scenario/loading";
import type { Settings } from "@kvorum/scenario/settings";
import { hasLoadedPackages, importScripts } from "@kvorum/scripts";
import { createSimCluster } from "@kvorum/sim-cluster";
import type { Topology } from "@kvorum/wan";
import { inheritDivertedConsole } from "../../frame/divert-console.ts";
import { serveTasks } from "../../frame/worker-pool.ts";
import { VERSION } from "../../version.ts";

export interface SeedTask {
  /** Absolute path of the scenario file. */
  readonly file: string;
  /** Of --topology. It is the same in all tasks of a worker. */
  readonly topology: Topology | undefined;
  readonly seed: number;
  /** The command that reproduces the run. */
  readonly command: string;
  /** Of --set and --lag. */
  readonly overrides: Settings;
  /** Of a point of a sweep. */
  readonly settings?: Settings;
}

const loaded = new Map<string, LoadedScenario>();

inheritDivertedConsole();
serveTasks(async ({ file, topology, seed, command, overrides, settings }: SeedTask) => {
  const known = loaded.get(file);
  const scenario = await (known === undefined ? loadOnTopology(file, importScripts, topology) : reloaded(known, "sim"));
  loaded.set(file, scenario);
  const point =
    settings === undefined
      ? await withOverrides(scenario, overrides)
      : await withPoint(scenario, { overrides, settings });
  // A sweep has checked its points together.
  if (settings === undefined) {
    requireMeasurable(point);
  }
  return withLoadingNotes(await runSeed(point, seed, command), point);
}, hasLoadedPackages);

async function runSeed(
  { file, scenario, play, topology }: LoadedScenario,
  seed: number,
  command: string,
): Promise<Report> {
  const { regionLeaseMs, operationsOpenMax, startAtMs } = scenario;
  await using cluster = await createSimCluster({ topology, seed, regionLeaseMs, operationsOpenMax, startAtMs });
  return await runScenario({
    importSampling,
    importScripts,
    scenario,
    cluster,
    seed,
    ...(play === null ? {} : { play }),
    command,
    version: VERSION,
    requiresDecidedExpectations: !isBuiltIn(file),
  });
}
