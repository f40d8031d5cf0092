// One run of `kvorum bench growth`: how the results change as a cluster, its data and its log grow.
import { inTemporaryFolder } from "../in-temporary-folder.ts";
import { KEY_COUNTS, KEY_COUNTS_LARGE } from "../limits.ts";
import type { BenchOptions } from "../start-cluster.ts";
import { measureLearners, measureVoters } from "./cluster-curves.ts";
import type { GrowthCurve } from "./growth-curve.ts";
import { measureKeys, measureRestarts } from "./store-curves.ts";

export interface GrowthBenchOptions extends BenchOptions {
  /** Ten million keys as well. */
  readonly large: boolean;
}

/**
 * @throws KvorumError — the error of a cluster or a benchmark process
 * @throws the signal's reason — on abort; no process is left running
 */
export async function runGrowthBench(options: GrowthBenchOptions): Promise<readonly GrowthCurve[]> {
  return await inTemporaryFolder(options.interruption.signal, async (folder) => {
    return [
      await measureVoters(options),
      await measureLearners(options),
      ...(await measureKeys(folder, options.large ? KEY_COUNTS_LARGE : KEY_COUNTS, options)),
      await measureRestarts(folder, options),
    ];
  });
}
