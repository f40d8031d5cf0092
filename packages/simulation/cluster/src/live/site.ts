// Where a cluster's datacenters run, and how they are controlled: local processes by signals, containers by their
// engine, remote nodes only by RPC.
import type { DatacenterId } from "@kvorum/base";
import type { ClusterRecord, DatacenterRecord } from "./cluster-record.ts";

export type ProcessState = "running" | "paused" | "gone";

/** A datacenter's process. */
export interface FoundNode {
  /** Its most recent process; null if there was none, or it is unknown. */
  readonly pid: number | null;
  readonly state: ProcessState;
}

/** No known process. */
export const GONE: FoundNode = { pid: null, state: "gone" };
/** A datacenter whose state is unknown is assumed to be running. */
export const TAKEN_FOR_RUNNING: FoundNode = { pid: null, state: "running" };

export interface Site {
  readonly kind: "processes" | "containers" | "hosts";
  /** Whether a node starts with the emulated WAN enabled. */
  readonly startsWithWan: boolean;
  /** Every datacenter, in the order of the record. */
  find(record: ClusterRecord): Promise<readonly FoundNode[]>;
  /** Why processes cannot be signalled or started from here; null if they can. */
  whyOutOfReach(): Promise<string | null>;
  /** Freezes it; on another host for `forMs` only. @throws KvorumError unreachable — it does not run */
  pause(record: ClusterRecord, node: DatacenterRecord, forMs?: number): Promise<void>;
  /** Resumes it. @throws KvorumError unreachable — it does not run */
  resume(record: ClusterRecord, node: DatacenterRecord): Promise<void>;
  /** Kills it; returns when it has exited. @throws KvorumError unreachable — it does not run */
  kill(record: ClusterRecord, node: DatacenterRecord): Promise<void>;
  /** Starts it again on its disk, and stops it first if it runs; returns when it serves. `signal` ends the waiting. */
  restart(record: ClusterRecord, node: DatacenterRecord, signal: AbortSignal): Promise<void>;
  /** Ends it, empties its disk and starts it again; returns when it serves. `signal` ends the waiting. */
  wipe(record: ClusterRecord, node: DatacenterRecord, signal: AbortSignal): Promise<void>;
  /** Takes effect at the node's next start. */
  readonly setWallOffset?: (record: ClusterRecord, node: DatacenterRecord, offsetMs: number) => Promise<void>;
  /** @throws KvorumError invalid_argument — no such region or datacenter */
  readonly setConnected?: (record: ClusterRecord, place: string, isConnected: boolean) => Promise<void>;
  /** A datacenter's local data directory; null if it is elsewhere. */
  dataFolderOf(record: ClusterRecord, datacenter: DatacenterId): string | null;
  /** Rereads the record: membership may have changed. */
  reread(record: ClusterRecord): ClusterRecord;
  /** Saves the membership for nodes that start later; a no-op for externally managed nodes. */
  saveMembership(record: ClusterRecord): Promise<void>;
}
