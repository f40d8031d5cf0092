// Clusters that nobody looks after any more: the command that stayed with them is gone or, for one that was detached, all their
// processes are.

import { findProcessInfo } from "@kvorum/runtime/platform";
import type { ClusterRecord } from "../live/cluster-record.ts";
import { isClusterAlive } from "./cluster-processes.ts";
import { clustersIn, findClusters } from "./started-clusters.ts";

/**
 * Kept data is none.
 * @param startFolder commands were given here, or in a folder above
 * @param temporaryFolder where the clusters of runs stand
 */
export function findLeftovers(startFolder: string, temporaryFolder: string): readonly ClusterRecord[] {
  return [...findClusters(startFolder), ...clustersIn(temporaryFolder)].filter(isLeftover);
}

/**
 * A cluster that has a launcher is never one while that lives, whatever its processes do: they may not have been started yet, or all
 * have been killed on purpose.
 */
function isLeftover(record: ClusterRecord): boolean {
  if (record.keepsData) {
    return false;
  }
  return record.launcherPid === null ? !isClusterAlive(record) : !isLauncherAlive(record);
}

/** Whether the command lives that started the cluster and stays with it. */
export function isLauncherAlive({ launcherPid }: ClusterRecord): boolean {
  const found = launcherPid === null ? undefined : findProcessInfo(launcherPid);
  // Where the command line is unknown, a reused pid only delays the cleanup.
  return found !== undefined && (found.commandLine?.includes("kvorum") ?? true);
}
