// The options of `kvorum up` that describe a cluster, and the words that repeat them in advice.
import { formatDuration } from "@kvorum/base";
import { TOPOLOGY_DEFAULT } from "@kvorum/cluster";
import { type Lags, lagWords } from "../input/lag-option.ts";
import { findTopologyFile } from "./compose/file-references.ts";

export const SEED_DEFAULT = 1;

export interface ClusterOptions {
  readonly topology: string;
  readonly lag?: Lags;
  readonly processes?: number;
  readonly wan?: boolean;
  readonly seed?: number;
  readonly leaseReads?: boolean;
  readonly pauseTimers?: boolean;
  readonly regionLease?: number;
  readonly logKept?: number;
  readonly adversary?: number;
}

/** They work in any directory. Defaults are left out, and so are the ports, which are saved. */
export function upOptionsOf(directory: string, options: ClusterOptions): readonly string[] {
  const {
    topology: named,
    lag,
    processes,
    wan,
    seed,
    leaseReads,
    pauseTimers,
    regionLease,
    logKept,
    adversary,
  } = options;
  const values = {
    "--topology": named !== TOPOLOGY_DEFAULT && (findTopologyFile({ directory, named }) ?? named),
    "--processes": processes,
    "--no-wan": wan === false,
    "--seed": seed !== SEED_DEFAULT && seed,
    "--lease-reads": leaseReads,
    "--pause-timers": pauseTimers,
    "--region-lease": regionLease === 0 ? "off" : regionLease && formatDuration(regionLease),
    "--log-kept": logKept,
    "--adversary": adversary && formatDuration(adversary),
  };
  const words = Object.entries(values).flatMap(([name, value = false]) =>
    typeof value === "boolean" ? (value ? [name] : []) : [name, `${value}`],
  );
  return [...words, ...lagWords(lag)];
}
