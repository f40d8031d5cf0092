// Starts a local cluster: creates its directory, picks ports, starts its processes concurrently, waits
// until it serves, and enables the emulated WAN. A failure stops everything that was started, unless an operator must repair a detached
// cluster.

import { existsSync, lstatSync, readFileSync, readlinkSync, statSync } from "node:fs";
import { mkdir, rm } from "node:fs/promises";
import { join, resolve } from "node:path";
import { counted, type DatacenterId, KvorumError } from "@kvorum/base";
import { type ClusterStatus, changeRegionLease, clusterFlagOf } from "@kvorum/cluster";
import { requireOutputDirectory, writeFailure } from "@kvorum/runtime/files";
import { lockForSetup, providePrivateDirectory, refuseUnfinishedRestore } from "@kvorum/storage";
import { votersOf } from "@kvorum/wan";
import { PORT_ATTEMPTS_MAX, WATCH_INTERVAL_MS } from "../limits.ts";
import { configureAdversary, configureWan } from "../live/active-faults.ts";
import { awaitReady, needsOperator } from "../live/await-ready.ts";
import { ClusterConnections } from "../live/cluster-connections.ts";
import type { ClusterRecord, DatacenterRecord } from "../live/cluster-record.ts";
import { saveFaults } from "../live/saved-faults.ts";
import {
  type ClusterPlan,
  type ClusterSettings,
  createRecord,
  excludeNewDataFromGit,
  planCluster,
} from "./cluster-plan.ts";
import { clearStopping, isStopping } from "./cluster-processes.ts";
import { followDataLink } from "./data-link.ts";
import { pathsOf } from "./datacenter-paths.ts";
import { writeNodeConfig } from "./node-config.ts";
import { startProcess } from "./node-process.ts";
import { writeClusterRecord } from "./record-file.ts";
import { type ProcessSharing, planProcesses } from "./shared-processes.ts";
import { excludeFromGit, removePointers, writePointer } from "./started-clusters.ts";
import { removeCluster } from "./stop-cluster.ts";

const CA_FILE = "ca.crt";

export interface LaunchOptions extends ClusterSettings, ProcessSharing {
  /** Switch the emulated WAN on once the cluster serves. */
  readonly wan: boolean;
  /** Make eventual reads stale by up to this much once the cluster serves; null: off. */
  readonly adversaryBoundMs: number | null;
  /** Aborted: everything started so far is stopped, and the launch fails. */
  readonly signal: AbortSignal;
  readonly onProgress: (message: string) => void;
  /** Enables TLS: returns a directory with this cluster's certificates, named as `kvorum cert` names them. */
  readonly provideCertificates?: ((record: ClusterRecord) => Promise<string>) | undefined;
  /** Called as soon as there is something to stop. */
  readonly onRecord: (record: ClusterRecord) => void;
}

export interface LaunchedCluster extends Pick<ClusterPlan, "ignored"> {
  readonly record: ClusterRecord;
  readonly status: ClusterStatus;
  /** The datacenters that are down, because their disk has no space even for their configuration file. */
  readonly unstarted: readonly DatacenterId[];
  /** Whether commands in the start directory find it without --cluster. */
  readonly isListed: boolean;
}

/**
 * Starts a cluster and returns once it serves.
 * @throws KvorumError invalid_argument — its directory is not writable
 * @throws KvorumError port_busy — a saved port is in use, or a chosen one was taken before use, five times in a row
 * @throws KvorumError cluster_not_found — another command has stopped the cluster meanwhile
 * @throws KvorumError data_locked — the data directory's cluster is already starting or running
 * @throws KvorumError data_mismatch — the data directory holds other datacenters than the topology, or an unfinished restore
 * @throws KvorumError unreachable — a node did not start; the message says which and why
 * @throws KvorumError no_leader — all started, none was elected
 */
export async function launchCluster(options: LaunchOptions): Promise<LaunchedCluster> {
  using _lock = lockDataDirectory(options);
  const plan = planCluster(options);
  requireOutputDirectory(plan.directory);
  for (let attempt = 1; ; attempt++) {
    try {
      return await launchOnce(plan, options);
    } catch (error) {
      if (KvorumError.from(error).code !== "port_busy" || attempt >= PORT_ATTEMPTS_MAX) {
        throw error;
      }
    }
  }
}

/** Returns null for a cluster without a data directory: it gets a new one, which no other command knows. */
function lockDataDirectory({ startDirectory, dataDirectory }: ClusterSettings): Disposable | null {
  if (dataDirectory === undefined) {
    return null;
  }
  const directory = followDataLink(resolve(startDirectory, dataDirectory));
  refuseUnfinishedRestore(directory);
  if (statSync(directory, { throwIfNoEntry: false })?.isDirectory() !== true) {
    requireOutputDirectory(directory);
  }
  return lockForSetup(directory);
}

async function launchOnce(plan: ClusterPlan, given: LaunchOptions): Promise<LaunchedCluster> {
  const stopped = new AbortController();
  const options = { ...given, signal: AbortSignal.any([given.signal, stopped.signal]) };
  const plain = await createRecord(plan, options);
  const certificates = (await options.provideCertificates?.(plain)) ?? null;
  const record = certificates === null ? plain : withTls(plain, certificates);
  options.onRecord(record);
  let stopWatch: NodeJS.Timeout | undefined;
  try {
    providePrivateDirectory(record.directory);
    if (plan.keepsData && plan.earlier === null) {
      await excludeNewDataFromGit(plan.directory);
    }
    // The launcher owns even a detached cluster during start-up, so that it is not mistaken for an orphan.
    await writeClusterRecord({ ...record, launcherPid: process.pid });
    await clearStopping(record);
    stopWatch = setInterval(() => isStopping(record) && stopped.abort(), WATCH_INTERVAL_MS);
    // A restarted cluster has no faults.
    await saveFaults(record, () => ({ instance: record.id }));
    const isListed = await listCluster(record, options.startDirectory);
    options.onProgress(`starting ${counted(record.datacenters.length, "datacenter")}`);
    const unstarted = await startAllNodes(record, certificates, options);
    options.onProgress("waiting for a leader");
    const status = await awaitReady(record, options.signal, unstarted);
    await applyRegionLease(record, status, unstarted, options);
    options.onProgress(`switching the emulated WAN ${options.wan ? "on" : "off"}`);
    await configureWan(record, { enabled: options.wan, seed: options.seed });
    if (options.adversaryBoundMs !== null) {
      await configureAdversary(record, options.adversaryBoundMs);
    }
    options.signal.throwIfAborted();
    await writeClusterRecord(record);
    return { record, status, unstarted, isListed, ignored: plan.ignored };
  } catch (thrown) {
    // Whatever failed, it failed because the nodes were stopped.
    const isStopped = stopWatch !== undefined && isStopping(record);
    const error = isStopped
      ? new KvorumError("cluster_not_found", "another command stopped the cluster while it was starting")
      : thrown;
    if (needsOperator(error) && options.detached) {
      await writeClusterRecord(record);
      throw withRemedy(
        error,
        `${error.remedy}\nthe nodes keep running for that; afterwards run kvorum down${clusterFlagOf(record.directory)}, and start the cluster again`,
      );
    }
    // A failed start keeps its logs for the user; `kvorum down --all` removes them.
    const keep = !isStopped && !options.signal.aborted && KvorumError.from(error).code !== "port_busy";
    await removeCluster(record, { keep });
    await removePointers(options.startDirectory, record.id);
    throw needsOperator(error)
      ? withRemedy(
          error,
          `start it with kvorum up --detach and the same --data and --topology, which leaves the nodes running. Then:\n${error.remedy}`,
        )
      : error;
  } finally {
    clearInterval(stopWatch);
  }
}

function withRemedy({ code, message }: KvorumError, remedy: string): KvorumError {
  return new KvorumError(code, message, { remedy });
}

/** Nodes take the lease from their settings only until the log has one. */
async function applyRegionLease(
  record: ClusterRecord,
  status: ClusterStatus,
  unstarted: readonly DatacenterId[],
  { signal, onProgress }: LaunchOptions,
): Promise<void> {
  const { regionLeaseMs } = record.settings;
  const loggedMs =
    status.datacenters.find(({ datacenter }) => datacenter === status.leader)?.node?.loggedLeaseMs ?? null;
  if (regionLeaseMs !== undefined && loggedMs !== null && loggedMs !== regionLeaseMs) {
    onProgress("changing the region lease");
    using connections = new ClusterConnections(record);
    await changeRegionLease(connections, regionLeaseMs, { signal, onProgress: () => undefined });
    await awaitReady(record, signal, unstarted);
  }
}

async function listCluster(record: ClusterRecord, startDirectory: string): Promise<boolean> {
  if (record.keepsData) {
    return await writePointer(startDirectory, record);
  }
  await excludeFromGit(join(startDirectory, ".kvorum"));
  return true;
}

/** @returns the datacenters that were left out for a full disk */
async function startAllNodes(
  record: ClusterRecord,
  certificates: string | null,
  options: LaunchOptions,
): Promise<readonly DatacenterId[]> {
  const hasFiles = await Promise.all(record.datacenters.map((node) => writeNodeFiles(record, node, certificates)));
  const startable = record.datacenters.filter((_, i) => hasFiles[i]);
  const unstarted = record.datacenters.flatMap(({ datacenter }, i) => (hasFiles[i] ? [] : datacenter));
  requireMajority(record, unstarted);
  // Wait for all starts before failing: the cleanup would miss a process that starts late.
  const outcomes = await Promise.allSettled(
    planProcesses(startable, options).map((nodes) => startProcess(record, nodes, options)),
  );
  const failures = outcomes.flatMap((outcome) => (outcome.status === "rejected" ? [outcome.reason] : []));
  if (failures.length > 0) {
    // A busy port is retryable, so it takes precedence over other failures.
    throw failures.find((failure) => KvorumError.from(failure).code === "port_busy") ?? failures[0];
  }
  return unstarted;
}

/**
 * @returns false if its disk has no space for them
 * @throws KvorumError invalid_argument — its directory is a link to nothing
 */
async function writeNodeFiles(
  record: ClusterRecord,
  node: DatacenterRecord,
  certificates: string | null,
): Promise<boolean> {
  const { directory, data, config, pid } = pathsOf(record, node.datacenter);
  const dangling = [directory, data].find(
    (path) => lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink() && !existsSync(path),
  );
  if (dangling !== undefined) {
    const found = `${dangling} is a link to ${readlinkSync(dangling)}, which does not exist`;
    throw new KvorumError("invalid_argument", `${node.datacenter} cannot start: ${found}`, {
      remedy: "mount that disk; if it is lost, remove the link, and the datacenter starts empty",
    });
  }
  const write = async (): Promise<boolean> => {
    try {
      await mkdir(data, { recursive: true });
      await writeNodeConfig(record, node, certificates === null ? {} : tlsSettingsOf(node, certificates));
      return true;
    } catch (error) {
      if (writeFailure(directory, error).code !== "disk_full") {
        throw error;
      }
      return false;
    }
  };
  if (await write()) {
    return true;
  }
  // The new files fit in the space of those from the previous start.
  const hasOldFiles = existsSync(config) && existsSync(pid);
  if (hasOldFiles) {
    await Promise.all([rm(config), rm(pid)]);
  }
  return hasOldFiles && (await write());
}

/** @throws KvorumError disk_full — the others cannot elect a leader, or the cluster is temporary, and so has one disk */
function requireMajority(record: ClusterRecord, unstarted: readonly DatacenterId[]): void {
  const voters = record.configuration?.voters ?? votersOf(record.topology);
  const hasMajority = 2 * voters.filter((voter) => !unstarted.includes(voter)).length > voters.length;
  if (unstarted.length > 0 && !(hasMajority && record.keepsData)) {
    const directories = unstarted.map((datacenter) => pathsOf(record, datacenter).directory).join(", ");
    throw new KvorumError("disk_full", `the cluster cannot start: the disk of ${unstarted.join(", ")} is full`, {
      remedy: `free some space for ${directories}, and start the cluster again`,
    });
  }
}

/**
 * TLS for a temporary cluster of processes, from a directory of `kvorum cert`. The saved record does not include it,
 * so other commands cannot operate such a cluster.
 * The record through which clients reach the cluster with TLS.
 */
function withTls(record: ClusterRecord, directory: string): ClusterRecord {
  const access = { tls: { ca: readFileSync(join(directory, CA_FILE), "utf8") } };
  return { ...record, access, datacenters: record.datacenters.map((node) => ({ ...node, access: () => access })) };
}

/** What to add to the node's configuration file. */
function tlsSettingsOf({ datacenter }: DatacenterRecord, directory: string): Readonly<Record<string, string>> {
  const stem = join(directory, datacenter);
  return { tlsCert: `${stem}.crt`, tlsKey: `${stem}.key`, tlsCa: join(directory, CA_FILE) };
}
