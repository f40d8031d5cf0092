// Where the datacenters of a cluster run, and what can be done to them there. Processes of this machine are told by signals,
// containers by their engine; nodes on other hosts can only be talked to.
import type { DatacenterId } from "@kvorum/base";
import type { ClusterRecord, DatacenterRecord } from "./cluster-record.ts";

export type ProcessState = "running" | "paused" | "gone";

/** A datacenter's process. */
export interface FoundNode {
  /** The last process that ran for it; null when none ever did, or nobody here can tell. */
  readonly pid: number | null;
  readonly state: ProcessState;
}

/** None, or none that anybody remembers. */
export const GONE: FoundNode = { pid: null, state: "gone" };
/** Where nobody can tell, a datacenter is taken for running: whether it answers will show. */
export const TAKEN_FOR_RUNNING: FoundNode = { pid: null, state: "running" };

export interface Site {
  readonly kind: "processes" | "containers" | "hosts";
  /** Whether a node that starts has the emulated WAN on before it is told. */
  readonly startsWithWan: boolean;
  /** Every datacenter, in the order of the record. */
  find(record: ClusterRecord): Promise<readonly FoundNode[]>;
  /** Why no process can be sent a signal or started from here; null: it can. */
  whyOutOfReach(): Promise<string | null>;
  /** Freezes it; on another host for `forMs` only. @throws KvorumError unreachable — it does not run */
  pause(record: ClusterRecord, node: DatacenterRecord, forMs?: number): Promise<void>;
  /** Lets it go on. @throws KvorumError unreachable — it does not run */
  resume(record: ClusterRecord, node: DatacenterRecord): Promise<void>;
  /** Ends it at once; returns when it is gone. @throws KvorumError unreachable — it does not run */
  kill(record: ClusterRecord, node: DatacenterRecord): Promise<void>;
  /** Starts it again on its disk, and stops it first if it runs; returns when it serves. `signal` ends the waiting. */
  restart(record: ClusterRecord, node: DatacenterRecord, signal: AbortSignal): Promise<void>;
  /** Ends it, empties its disk and starts it again; returns when it serves. `signal` ends the waiting. */
  wipe(record: ClusterRecord, node: DatacenterRecord, signal: AbortSignal): Promise<void>;
  /** Takes effect at the node's next start. */
  readonly setWallOffset?: (record: ClusterRecord, node: DatacenterRecord, offsetMs: number) => Promise<void>;
  /** @throws KvorumError invalid_argument — no such region or datacenter */
  readonly setConnected?: (record: ClusterRecord, place: string, isConnected: boolean) => Promise<void>;
  /** Of a datacenter, on this machine; null: it is elsewhere. */
  dataFolderOf(record: ClusterRecord, datacenter: DatacenterId): string | null;
  /** The record as it is now: who takes part may have changed. */
  reread(record: ClusterRecord): ClusterRecord;
  /** Keeps who takes part for nodes that start later; does nothing where somebody else starts them. */
  saveMembership(record: ClusterRecord): Promise<void>;
}
