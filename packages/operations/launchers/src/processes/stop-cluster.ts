// Stops all processes of a cluster: gracefully, then by force.
import { lstatSync } from "node:fs";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { type DatacenterId, KvorumError } from "@kvorum/base";
import { POLL_INTERVAL_MS } from "@kvorum/cluster";
import type { ControlSignal } from "@kvorum/runtime/platform";
import { CLUSTER_RECORD_FILE } from "@kvorum/storage";
import { NODE_KILL_TIMEOUT_MS, NODE_STOP_TIMEOUT_MS, REMOVE_RETRIES_MAX } from "../limits.ts";
import type { ClusterRecord, DatacenterRecord } from "../live/cluster-record.ts";
import { findProcess, isClusterAlive, isStopping, markStopping, signalNode } from "./cluster-processes.ts";
import { groupByProcess } from "./shared-processes.ts";

/**
 * Grace period when the whole cluster stops; then a second SIGTERM makes a node exit immediately. Exceeds the window in
 * which a node merges two signals (SIGNAL_REPEAT_MS of node), with a margin for late delivery.
 */
const CLUSTER_STOP_GRACE_MS = 800;

export interface StoppedCluster {
  readonly stopped: readonly DatacenterId[];
  /** The nodes that did not end in time and were killed. */
  readonly killed: readonly DatacenterId[];
}

/**
 * Stops every process of the cluster: SIGTERM, then SIGKILL after 10 s. Idempotent. In-flight operations get less time
 * than when a single datacenter stops, since they cannot complete without the other nodes.
 * @throws KvorumError internal — a process outlives SIGKILL (it hangs in the kernel)
 */
export async function stopCluster(record: ClusterRecord): Promise<StoppedCluster> {
  const stopped = runningDatacenters(record);
  // Data that is kept needs the mark also if all its nodes were killed before.
  if (stopped.length > 0 || (record.keepsData && !isStopping(record))) {
    await markStopping(record);
  }
  return { stopped, killed: await stopProcesses(record, CLUSTER_STOP_GRACE_MS) };
}

/**
 * @param gracePeriodMs interval at which remaining processes are signalled to exit immediately @returns those that were
 * killed
 */
async function stopProcesses(record: ClusterRecord, gracePeriodMs: number): Promise<readonly DatacenterId[]> {
  for (let waitedMs = 0; waitedMs < NODE_STOP_TIMEOUT_MS && isClusterAlive(record); waitedMs += gracePeriodMs) {
    signalAll(record, "SIGTERM");
    // A paused process takes no signal but SIGKILL until it continues.
    signalAll(record, "SIGCONT");
    await waitUntilGone(record, gracePeriodMs);
  }
  const killed = runningDatacenters(record);
  killNow(record);
  await waitUntilGone(record, NODE_KILL_TIMEOUT_MS);
  if (isClusterAlive(record)) {
    throw new KvorumError(
      "internal",
      `${runningDatacenters(record).join(", ")} of ${record.directory} did not exit after SIGKILL`,
    );
  }
  return killed;
}

/**
 * Ends the process of one datacenter: SIGTERM, and SIGKILL when it is still there after 10 s. Does nothing when it is gone.
 * @throws KvorumError internal — it outlives SIGKILL
 */
export async function stopNode(record: ClusterRecord, node: DatacenterRecord): Promise<void> {
  await stopProcesses({ ...record, datacenters: [node] }, NODE_STOP_TIMEOUT_MS);
}

/** Like stopCluster, and removes its directory unless the user named it or asked to keep it. */
export async function removeCluster(
  record: ClusterRecord,
  { keep }: { readonly keep: boolean },
): Promise<StoppedCluster> {
  const result = await stopCluster(record);
  if (!keep && !record.keepsData) {
    await removeDirectory(record.directory);
  }
  return result;
}

/** Deletes the cluster's record first, so that other commands do not mistake a partly removed cluster for a crashed one. */
async function removeDirectory(directory: string): Promise<void> {
  const options = { recursive: true, force: true, maxRetries: REMOVE_RETRIES_MAX };
  // If the path is a symbolic link, `rm` deletes only the link. The target keeps its record, so that `kvorum down --all` finds it.
  if (lstatSync(directory, { throwIfNoEntry: false })?.isDirectory()) {
    await rm(join(directory, CLUSTER_RECORD_FILE), options);
  }
  await rm(directory, options);
}

/** Kills every process of the cluster without waiting: the last resort on a second interrupt. */
export function killNow(record: ClusterRecord): void {
  signalAll(record, "SIGKILL");
}

/** The datacenters with a process, paused ones included. */
export function runningDatacenters(record: ClusterRecord): readonly DatacenterId[] {
  return record.datacenters
    .map(({ datacenter }) => datacenter)
    .filter((datacenter) => findProcess(record, datacenter).state !== "gone");
}

function signalAll(record: ClusterRecord, signal: ControlSignal | "SIGKILL"): void {
  // One signal per process, since a second SIGTERM ends a graceful shutdown. Its first datacenter has its control files.
  for (const datacenter of groupByProcess(record).flatMap((group) => group.slice(0, 1))) {
    signalNode(record, datacenter, signal);
  }
}

async function waitUntilGone(record: ClusterRecord, timeoutMs: number): Promise<void> {
  const giveUpAtMs = performance.now() + timeoutMs;
  while (isClusterAlive(record) && performance.now() < giveUpAtMs) {
    await delay(POLL_INTERVAL_MS);
  }
}
