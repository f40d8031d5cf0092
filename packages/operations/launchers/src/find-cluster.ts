// Finds a command's target cluster: the one named with --cluster, else the newest running one that was started in this
// directory or a parent.

import { resolve } from "node:path";
import { KvorumError } from "@kvorum/base";
import { findStats } from "@kvorum/runtime/files";
import { COMPOSE_CLUSTER, readComposeCluster } from "./compose/compose-cluster.ts";
import { hasComposeCluster, hasComposeFile } from "./compose/compose-directory.ts";
import { COMPOSE_UP } from "./compose/compose-file.ts";
import { readHostCluster } from "./hosts/host-cluster.ts";
import type { ClusterRecord } from "./live/cluster-record.ts";
import { isClusterAlive, isStopping } from "./processes/cluster-processes.ts";
import { followDataLink } from "./processes/data-link.ts";
import { readClusterRecord } from "./processes/process-site.ts";
import { startCommandOf } from "./processes/start-command.ts";
import { findClusters } from "./processes/started-clusters.ts";

/** A URL, or a host with a port. */
const ADDRESS = /:\/\/|:\d+$/;

/**
 * Finds a command's target cluster.
 * @param named the value of --cluster: the directory that `kvorum up` printed, `compose`, or a cluster file
 * @throws KvorumError cluster_not_found — none was named and none runs, or the named directory holds none
 */
export function mustFindCluster(startDirectory: string, named: string | undefined): ClusterRecord {
  if (named === COMPOSE_CLUSTER) {
    return readComposeCluster(startDirectory);
  }
  if (named !== undefined) {
    const path = resolve(startDirectory, named);
    const stats = findStats(path);
    if (!stats && ADDRESS.test(named)) {
      throw new KvorumError("cluster_not_found", `--cluster takes no address, found ${named}`, {
        remedy: `omit it in the directory where the cluster was started, or pass --cluster ${COMPOSE_CLUSTER}, the cluster's directory, or a JSON cluster file that lists its hosts`,
      });
    }
    return stats?.isFile() === true ? readHostCluster(path) : readClusterRecord(followDataLink(path));
  }
  const records = findClusters(startDirectory);
  const newest = records.find(isClusterAlive);
  if (newest === undefined && hasComposeCluster(startDirectory)) {
    throw new KvorumError(
      "cluster_not_found",
      `the only cluster of ${startDirectory} is its Compose cluster, which this command uses only if it is named`,
      {
        remedy: `to use it: --cluster ${COMPOSE_CLUSTER}`,
      },
    );
  }
  if (newest === undefined) {
    const start = hasComposeFile(startDirectory)
      ? `to start its Compose cluster: ${COMPOSE_UP}`
      : "to start one: kvorum up --detach";
    const restarts = records.filter(isStarted).map(describeRestart);
    throw new KvorumError(
      "cluster_not_found",
      `no running cluster was started in ${startDirectory} or in a parent directory`,
      { remedy: `${restarts.join("")}${start}\nto use another one: --cluster DIR` },
    );
  }
  return newest;
}

/** Process clusters started in this directory or a parent; commands default to the first. */
export function findRunningClusters(startDirectory: string): readonly ClusterRecord[] {
  return findClusters(startDirectory).filter(isClusterAlive);
}

/** The running ones, and detached ones whose processes have all ended although no command has stopped them. */
export function findStartedClusters(startDirectory: string): readonly ClusterRecord[] {
  return findClusters(startDirectory).filter(isStarted);
}

function isStarted(record: ClusterRecord): boolean {
  return !isStopping(record) && (record.launcherPid === null || isClusterAlive(record));
}

function describeRestart(record: ClusterRecord): string {
  return `to restart the one whose datacenters have all ended: ${startCommandOf(record)}\n`;
}
