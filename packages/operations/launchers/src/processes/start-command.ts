// How a cluster of processes starts again. A stopped one starts only with `kvorum up`, which lists it for `down` and applies its options.
// `fault restart` is for datacenters that have ended by themselves or were killed: their cluster is still listed.
import { KvorumError, shellWord } from "@kvorum/base";
import type { ClusterRecord } from "../live/cluster-record.ts";
import { findProcess, isStopping } from "./cluster-processes.ts";

/** For a cluster of which nothing runs. */
export function startCommandOf(record: ClusterRecord): string {
  return isStopped(record) ? `${upCommandOf(record)} --detach` : restartStepsOf(record);
}

/** Starts it again in the foreground. @param options.resumesData false: an empty cluster with the same options */
export function upCommandOf({ directory, upOptions = [] }: ClusterRecord, { resumesData = true } = {}): string {
  return ["kvorum", "up", ...(resumesData ? ["--data", directory] : []), ...upOptions].map(shellWord).join(" ");
}

/** @throws KvorumError invalid_argument — it is stopped */
export function requireStarted(record: ClusterRecord): void {
  if (isStopped(record)) {
    const message = `cannot restart a datacenter of ${record.directory}: the cluster is stopped`;
    throw new KvorumError("invalid_argument", message, { remedy: `to start the cluster: ${startCommandOf(record)}` });
  }
}

/** A restored cluster has never had a process. */
function isStopped(record: ClusterRecord): boolean {
  return (
    isStopping(record) || record.datacenters.every(({ datacenter }) => findProcess(record, datacenter).pid === null)
  );
}

/** The primary region comes first, because the others catch up from it. */
function restartStepsOf({ directory, topology: { primaryRegion, regions } }: ClusterRecord): string {
  const others = regions.map(({ region }) => region).filter((region) => region !== primaryRegion);
  const rest = others.length === 0 ? "" : `, then the same for ${others.join(", ")}`;
  return `kvorum fault restart ${primaryRegion} --cluster ${shellWord(directory)}${rest}`;
}
