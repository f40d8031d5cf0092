// Monitors a running cluster's processes for the foreground command, and reports exits and restarts. It restarts
// nothing: the user wants to observe a datacenter's failure.
import { setTimeout as delay } from "node:timers/promises";
import type { DatacenterId } from "@kvorum/base";
import { WATCH_INTERVAL_MS } from "../limits.ts";
import type { ClusterRecord, ProcessState } from "../live/cluster-record.ts";
import { findProcess, isStopping } from "./cluster-processes.ts";
import { isClusterDirectory } from "./record-file.ts";

export interface WatchEvents {
  onChange(datacenter: DatacenterId, state: ProcessState): void;
}

/** Why the watch ended: this command was interrupted, `kvorum down` stopped the cluster, or every node died. */
export type WatchEnd = "interrupted" | "stopped" | "died";

export async function watchCluster(record: ClusterRecord, signal: AbortSignal, events: WatchEvents): Promise<WatchEnd> {
  const known = new Map<DatacenterId, ProcessState>();
  while (!signal.aborted) {
    // `down` writes the stopping file before it stops the nodes. Checking for that file last keeps a stopped node from counting as crashed.
    const nodes = record.datacenters.map(({ datacenter }) => ({ datacenter, ...findProcess(record, datacenter) }));
    if (isStopping(record)) {
      return "stopped";
    }
    if (nodes.every(({ state }) => state === "gone")) {
      // `down` may have deleted the stopping file already, but only after the cluster's record.
      return isClusterDirectory(record.directory) ? "died" : "stopped";
    }
    for (const { datacenter, state } of nodes) {
      if (state !== (known.get(datacenter) ?? "running")) {
        events.onChange(datacenter, state);
      }
      known.set(datacenter, state);
    }
    // An abort ends the pause; the loop then sees it.
    await delay(WATCH_INTERVAL_MS, undefined, { signal }).catch(() => {});
  }
  return "interrupted";
}
