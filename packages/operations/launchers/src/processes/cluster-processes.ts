// The processes of a local cluster: which exist, and whether they are being stopped.
import { existsSync, statSync } from "node:fs";
import { rm } from "node:fs/promises";
import { basename, join } from "node:path";
import type { DatacenterId } from "@kvorum/base";
import { writeFileAtomic } from "@kvorum/runtime/files";
import {
  type ControlSignal,
  findProcessInfo,
  hasDeletedDirectory,
  hasProcessTable,
  isPausedByFile,
  signalByFile,
  signalProcess,
} from "@kvorum/runtime/platform";
import { findLockHolder } from "@kvorum/storage";
import { NODE_START_TIMEOUT_MS } from "../limits.ts";
import { type ClusterRecord, type FoundNode, GONE, type ProcessState } from "../live/cluster-record.ts";
import { readIfPresent } from "../live/read-if-present.ts";
import { type DatacenterPaths, pathFrom, pathsOf } from "./datacenter-paths.ts";
import { findDirectoryId } from "./directory-id.ts";

const STOPPING_FILE = "stopping";

export function writePid(record: ClusterRecord, datacenter: DatacenterId, pid: number): Promise<void> {
  return writeFileAtomic(pathsOf(record, datacenter).pid, `${pid}\n`);
}

/** The process of a datacenter as the operating system has it now. */
export function findProcess(record: ClusterRecord, datacenter: DatacenterId): FoundNode {
  const paths = pathsOf(record, datacenter);
  const text = readIfPresent(paths.pid);
  if (text === null) {
    return GONE;
  }
  const pid = Number(text);
  return { pid, state: stateOf(pid, record, paths) };
}

/** Does nothing if the process is gone. */
export function signalNode(record: ClusterRecord, datacenter: DatacenterId, signal: ControlSignal | "SIGKILL"): void {
  const { pid, state } = findProcess(record, datacenter);
  if (pid === null || state === "gone") {
    return;
  }
  if (signal === "SIGKILL" || hasProcessTable()) {
    signalProcess(pid, signal);
  } else {
    signalByFile(pathsOf(record, datacenter).control, signal);
  }
}

/** A pid alone proves nothing, since it may have been reused. */
function stateOf(pid: number, { id }: ClusterRecord, paths: DatacenterPaths): ProcessState {
  const found = findProcessInfo(pid);
  if (found === undefined) {
    return "gone";
  }
  if (found.commandLine === null) {
    // A node takes the lock of its data directory only once it has loaded.
    const stats = statSync(paths.pid, { throwIfNoEntry: false });
    const isStarting = stats !== undefined && Date.now() - stats.mtimeMs < NODE_START_TIMEOUT_MS;
    const isOurs = isStarting || findLockHolder(paths.data) === pid;
    const liveState = isPausedByFile(paths.control) ? "paused" : "running";
    return isOurs ? liveState : "gone";
  }
  // A process that is ending has no command line any more.
  if (found.state !== "ending" && !isNodeOf({ pid, commandLine: found.commandLine }, id, paths)) {
    return "gone";
  }
  return found.state === "stopped" ? "paused" : "running";
}

/**
 * A copy of a cluster's directory has the same cluster id and pid files, and the paths in a command line are outdated after a rename.
 * So a node belongs to the directory in which it works, whatever that is called now.
 */
function isNodeOf(
  { pid, commandLine }: { readonly pid: number; readonly commandLine: string },
  clusterId: string,
  paths: DatacenterPaths,
): boolean {
  const hasId = commandLine.includes(` --cluster ${clusterId} `);
  const link = `/proc/${pid}/cwd`;
  const directoryId = findDirectoryId(link);
  if (directoryId === undefined) {
    // The process is another user's, or has just begun to exit.
    return commandLine.includes(paths.log) || commandLine.includes(paths.config);
  }
  // Releases up to 0.5 pass no id.
  if (directoryId === findDirectoryId(paths.directory)) {
    return hasId || commandLine.includes(basename(paths.config));
  }
  if (hasId && usesDataDirectory(link, commandLine, paths)) {
    return true;
  }
  // A move to another file system is a copy whose original was deleted.
  return hasId && hasDeletedDirectory(pid);
}

/** A shared process works in the directory of its first datacenter, and names the others' data from there. */
function usesDataDirectory(workingDirectory: string, commandLine: string, { data }: DatacenterPaths): boolean {
  try {
    return commandLine.includes(` --data-directory ${pathFrom(workingDirectory, data)} `);
  } catch {
    return false; // a directory was deleted, or the process has just ended
  }
}

/** Whether any process of a cluster exists, paused ones included. */
export function isClusterAlive(record: ClusterRecord): boolean {
  return record.datacenters.some(({ datacenter }) => findProcess(record, datacenter).state !== "gone");
}

/** Tells a supervising launcher that its nodes are being stopped deliberately. The mark stays until the next start. */
export function markStopping(record: ClusterRecord): Promise<void> {
  return writeFileAtomic(join(record.directory, STOPPING_FILE), "");
}

export function isStopping(record: ClusterRecord): boolean {
  return !existsSync(record.directory) || existsSync(join(record.directory, STOPPING_FILE));
}

/** The cluster is starting (again): an earlier mark does not count. */
export function clearStopping(record: ClusterRecord): Promise<void> {
  return rm(join(record.directory, STOPPING_FILE), { force: true });
}
