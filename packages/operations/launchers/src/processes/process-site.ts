// Datacenters that are local processes started by kvorum: controlled by signals, and restarted from their
// configuration.
import { mkdir, readdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { KvorumError } from "@kvorum/base";
import { NODE_KILL_TIMEOUT_MS, NODE_STOP_TIMEOUT_MS, REMOVE_RETRIES_MAX, SIGNAL_POLL_MS } from "../limits.ts";
import type { ClusterRecord, DatacenterRecord, ProcessState, Site } from "../live/cluster-record.ts";
import { readClusterStatus } from "../live/cluster-status.ts";
import { withConfiguration } from "../live/membership.ts";
import { findProcess, signalNode } from "./cluster-processes.ts";
import { pathsOf } from "./datacenter-paths.ts";
import { writeNodeConfig } from "./node-config.ts";
import { startProcess } from "./node-process.ts";
import { isClusterDirectory, readRecordDocument, writeClusterRecord } from "./record-file.ts";
import { requireStarted, startCommandOf } from "./start-command.ts";

export const PROCESS_SITE: Site = {
  kind: "processes",
  // A cluster elects its first leader without emulated latency, which is enabled afterwards.
  startsWithWan: false,
  startCommandOf,
  find: async (record) => record.datacenters.map(({ datacenter }) => findProcess(record, datacenter)),
  findInstance: async ({ id, directory }) => (isClusterDirectory(directory) ? id : null),
  whyOutOfReach: async () => null,
  pause: async (record, node) => {
    mustSignal(record, node, "SIGSTOP");
    await waitUntil(record, node, { state: "paused", timeoutMs: NODE_KILL_TIMEOUT_MS });
  },
  resume: async (record, node) => mustSignal(record, node, "SIGCONT"),
  kill: async (record, node) => {
    mustSignal(record, node, "SIGKILL");
    await waitUntil(record, node, { state: "gone", timeoutMs: NODE_KILL_TIMEOUT_MS });
  },
  restart: async (record, node, signal) => {
    requireStarted(record);
    signalNode(record, node.datacenter, "SIGTERM");
    signalNode(record, node.datacenter, "SIGCONT");
    await waitUntil(record, node, { state: "gone", timeoutMs: NODE_STOP_TIMEOUT_MS });
    await startProcess(record, [node], { signal });
  },
  wipe: async (record, node, signal) => {
    requireStarted(record);
    const { data } = pathsOf(record, node.datacenter);
    // Without a log the node reads the voters from its settings, and they may differ from the original topology.
    await saveMembership(withConfiguration(record, (await readClusterStatus(record)).configuration));
    signalNode(record, node.datacenter, "SIGKILL");
    await waitUntil(record, node, { state: "gone", timeoutMs: NODE_KILL_TIMEOUT_MS });
    await mkdir(data, { recursive: true });
    // The directory itself may be a mount point.
    await Promise.all(
      (await readdir(data)).map((name) =>
        rm(join(data, name), { recursive: true, force: true, maxRetries: REMOVE_RETRIES_MAX }),
      ),
    );
    await startProcess(record, [node], { signal });
  },
  setWallOffset: (record, node, wallOffsetMs) => writeNodeConfig(record, node, { wallOffsetMs }),
  dataDirectoryOf: (record, datacenter) => pathsOf(record, datacenter).data,
  reread,
  saveMembership,
};

/** The cluster of processes in `directory`, running or not. @throws KvorumError cluster_not_found, invalid_config */
export function readClusterRecord(directory: string): ClusterRecord {
  return { ...readRecordDocument(directory), site: PROCESS_SITE };
}

/** If the cluster was removed meanwhile, keeps the last known record. */
function reread(record: ClusterRecord): ClusterRecord {
  try {
    return readClusterRecord(record.directory);
  } catch (error) {
    if (isClusterDirectory(record.directory)) {
      throw error;
    }
    return record;
  }
}

/** Writes the record and the settings of every node of it; a running node reads its own at its next start. */
async function saveMembership(record: ClusterRecord): Promise<void> {
  await writeClusterRecord(record);
  await Promise.all(record.datacenters.map((node) => writeNodeConfig(record, node)));
}

function mustSignal(
  record: ClusterRecord,
  { datacenter }: DatacenterRecord,
  signal: Parameters<typeof signalNode>[2],
): void {
  if (findProcess(record, datacenter).state === "gone") {
    throw new KvorumError(
      "unreachable",
      `${datacenter} is not running; start it with: kvorum fault restart ${datacenter}`,
    );
  }
  signalNode(record, datacenter, signal);
}

/** Signals take effect asynchronously. */
async function waitUntil(
  record: ClusterRecord,
  { datacenter }: DatacenterRecord,
  { state, timeoutMs }: { readonly state: ProcessState; readonly timeoutMs: number },
): Promise<void> {
  const giveUpAtMs = performance.now() + timeoutMs;
  while (findProcess(record, datacenter).state !== state) {
    if (performance.now() > giveUpAtMs) {
      throw new KvorumError("deadline_exceeded", `${datacenter} is not ${state} within ${timeoutMs} ms`);
    }
    await delay(SIGNAL_POLL_MS);
  }
}
