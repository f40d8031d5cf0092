// Orphaned clusters: their launcher has exited or, if they were detached, all their processes have.

import { findProcessInfo } from "@kvorum/runtime/platform";
import type { ClusterRecord } from "../cluster-record.ts";
import { isClusterAlive } from "./cluster-processes.ts";
import { clustersIn, findClusters } from "./started-clusters.ts";

/**
 * Excludes clusters whose data is kept.
 * @param startDirectory finds clusters started here or in a parent directory
 * @param temporaryDirectory the directory of temporary clusters
 */
export function findLeftovers(startDirectory: string, temporaryDirectory: string): readonly ClusterRecord[] {
  return [...findClusters(startDirectory), ...clustersIn(temporaryDirectory)].filter(isLeftover);
}

/**
 * A cluster with a live launcher is never orphaned: its processes may not have started yet, or may all have been killed
 * on purpose.
 */
function isLeftover(record: ClusterRecord): boolean {
  if (record.keepsData) {
    return false;
  }
  return record.launcherPid === null ? !isClusterAlive(record) : !isLauncherAlive(record);
}

/** Whether the cluster's foreground launcher is running. */
export function isLauncherAlive({ launcherPid }: ClusterRecord): boolean {
  const found = launcherPid === null ? undefined : findProcessInfo(launcherPid);
  // Where the command line is unknown, a reused pid only delays the cleanup.
  return found !== undefined && (found.commandLine?.includes("kvorum") ?? true);
}
