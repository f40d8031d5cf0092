// One run of `kvorum bench features`: the CPU time of each feature through each interface, summed over client and servers, beside a peer.
import { KvorumError } from "@kvorum/base";
import type { BenchReport } from "../bench-row.ts";
import { findEtcd } from "../etcd/start-etcd.ts";
import { inTemporaryDirectory } from "../in-temporary-directory.ts";
import type { BenchOptions } from "../start-cluster.ts";
import { catchUpComparison } from "./catch-up-comparison.ts";
import { commandComparisons } from "./command-comparisons.ts";
import { type Compared, type Comparison, compare } from "./compare.ts";
import { readCpuMs } from "./cpu-time.ts";
import { storeComparisons } from "./store-comparisons.ts";
import { Systems } from "./systems.ts";

export interface FeaturesBenchOptions extends BenchOptions {
  /** Selects rows by name. */
  readonly only: RegExp;
  /** The path of the `kvorum` program. */
  readonly cliProgram: string;
}

/**
 * A peer that is not installed leaves its rows without a ratio, and the report says so.
 * @throws KvorumError invalid_argument — the system is not Linux, or `only` selects nothing
 * @throws KvorumError — the error of a cluster, a peer or a command
 * @throws the signal's reason — on abort; no process is left running
 */
export async function runFeaturesBench(options: FeaturesBenchOptions): Promise<BenchReport> {
  if (process.platform !== "linux") {
    throw new KvorumError(
      "invalid_argument",
      `this benchmark reads CPU times from Linux's /proc, found ${process.platform}`,
      {
        remedy: "run it on Linux, or in a container",
      },
    );
  }
  const results: Compared[] = [];
  const compareAll = async <Task>(comparisons: readonly Comparison<Task>[]): Promise<void> => {
    for (const comparison of comparisons) {
      results.push(await compare(comparison, { ...options, readCpuMs }));
    }
  };
  await inTemporaryDirectory(options.interruption.signal, async (directory) => {
    const systems = new Systems(directory, options);
    await compareAll(storeComparisons(systems));
    await compareAll(commandComparisons(systems, options.cliProgram));
    await compareAll([catchUpComparison(systems)]);
  });
  const rows = results.flatMap((result) => result.rows);
  const skipped = [...new Set(results.flatMap((result) => result.skipped))];
  if (rows.length === 0 && skipped.length === 0) {
    throw new KvorumError("invalid_argument", `--only ${options.only.source} matches no row`, {
      remedy: `rows have names such as "SDK on Node / etcd: get 100 B of text"`,
    });
  }
  const etcdVersion = findEtcd();
  return { beside: etcdVersion === null ? "peer" : `peer (etcd ${etcdVersion})`, rows, skipped };
}
