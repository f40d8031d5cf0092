// The record of a cluster of real datacenters: its members, their addresses, and where they run.

import { type DatacenterId, KvorumError, type Region } from "@kvorum/base";
import type { FaultAction } from "@kvorum/cluster";
import type { AdminConnection, ClientAccess } from "@kvorum/protocol";
import { placeSuggestion, type Topology } from "@kvorum/wan";
import type { NodeSettings } from "./node-settings.ts";

/** One datacenter: one node. */
export interface DatacenterRecord {
  readonly datacenter: DatacenterId;
  readonly region: Region;
  readonly host: string;
  readonly grpcPort: number;
  readonly httpPort: number;
  /** Its cluster's credentials. A function, so that a datacenter can be printed and saved without the secrets. */
  readonly access?: () => ClientAccess;
  /** An open connection of the caller, which `callNode` tries before it dials. */
  readonly connection?: AdminConnection | undefined;
}

export interface ClusterRecord {
  readonly id: string;
  /** Absolute. Holds the saved faults and, for a process cluster, the data. */
  readonly directory: string;
  /** The user named the directory with --data: `down` keeps it. */
  readonly keepsData: boolean;
  readonly startedAtMs: number;
  /** The foreground command that supervises and stops the cluster; null if detached. */
  readonly launcherPid: number | null;
  readonly seed: number;
  readonly topology: Topology;
  readonly datacenters: readonly DatacenterRecord[];
  /** Voters and learners after the last membership change; null: as in the topology. */
  readonly configuration: Membership | null;
  readonly settings: NodeSettings;
  /** The options, except for --data and --detach, with which `kvorum up` starts it again as it was. Only for advice. */
  readonly upOptions?: readonly string[] | undefined;
  /**
   * HTTP ports shared by a region's datacenters, so that a client reaches a live one; none if the platform lacks
   * support, or for a region added later.
   */
  readonly regionPorts: Readonly<Record<string, number>>;
  /** The access token for KV Connect clients; null if unknown here, or none was generated. */
  readonly accessToken: string | null;
  /** Credentials for a protected cluster; never printed or saved. */
  readonly access?: ClientAccess;
  readonly site: Site;
}

/** The membership that a datacenter with an empty disk needs before it joins. */
export interface Membership {
  readonly voters: readonly DatacenterId[];
  readonly learners: readonly DatacenterId[];
}

/** For messages: its directory, unless it runs on other hosts. */
export function nameOfCluster({ site, id, directory }: ClusterRecord): string {
  return site.kind === "hosts" ? id : directory;
}

/** host:port of a node's gRPC listener. */
export function grpcAddressOf(datacenter: DatacenterRecord): string {
  return `${datacenter.host}:${datacenter.grpcPort}`;
}

/** Base URL of a node's HTTP listener. */
export function httpUrlOf(datacenter: DatacenterRecord): string {
  return `${speaksTls(datacenter) ? "https" : "http"}://${datacenter.host}:${datacenter.httpPort}`;
}

/** Whether both of its listeners use TLS. */
export function speaksTls(datacenter: DatacenterRecord): boolean {
  return datacenter.access?.().tls !== undefined;
}

/** Addresses for clients. By name: behind port mappings (containers) the advertised addresses are unreachable. */
export function addressesOf(nodes: readonly DatacenterRecord[]): readonly string[] {
  return nodes.map((node) => `${node.datacenter}=${grpcAddressOf(node)}`);
}

/** A datacenter by its name, or all of a region by the region's; none of a region that has clients only. */
export function datacentersAt({ datacenters }: ClusterRecord, place: string): readonly DatacenterRecord[] {
  return datacenters.filter(({ datacenter, region }) => datacenter === place || region === place);
}

/**
 * The record of one datacenter.
 * @throws KvorumError invalid_argument — the cluster has none of that name
 */
export function mustFindDatacenter(record: ClusterRecord, name: string): DatacenterRecord {
  const found = record.datacenters.find(({ datacenter }) => datacenter === name);
  if (found === undefined) {
    const inRegion = datacentersAt(record, name);
    const known = (inRegion.length === 0 ? record.datacenters : inRegion).map(({ datacenter }) => datacenter);
    const hint = inRegion.length === 0 ? placeSuggestion(name, known) : `the region has ${known.join(", ")}`;
    throw new KvorumError("invalid_argument", `no datacenter ${JSON.stringify(name)}; ${hint}`);
  }
  return found;
}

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

/**
 * Where a cluster's datacenters run, and how they are controlled: local processes by signals, containers by their
 * engine, remote nodes only by RPC.
 */
export interface Site {
  readonly kind: "processes" | "containers" | "hosts";
  /** Whether a node starts with the emulated WAN enabled. */
  readonly startsWithWan: boolean;
  /** How to start the whole cluster while none of it runs; absent if kvorum cannot. */
  startCommandOf?(record: ClusterRecord): string;
  /** Every datacenter, in the order of the record. */
  find(record: ClusterRecord): Promise<readonly FoundNode[]>;
  /** An id that a later cluster in the same directory does not have; null if the nodes cannot be restarted from here. */
  findInstance(record: ClusterRecord): Promise<string | null>;
  /** Why processes cannot be signalled or started from here; null if they can. */
  whyOutOfReach(): Promise<string | null>;
  /** @throws KvorumError invalid_argument — the fault must be injected from elsewhere; the message has the command */
  requireReach?(record: ClusterRecord, action: FaultAction): void;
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
  /** Shuts it down gracefully; returns when it has exited. */
  readonly stop?: (record: ClusterRecord, node: DatacenterRecord) => Promise<void>;
  /** Takes effect at the node's next start. */
  readonly setWallOffset?: (record: ClusterRecord, node: DatacenterRecord, offsetMs: number) => Promise<void>;
  /** @throws KvorumError invalid_argument — no such region or datacenter */
  readonly setConnected?: (record: ClusterRecord, place: string, isConnected: boolean) => Promise<void>;
  /** Whether a datacenter gets other ports when it restarts. */
  hasChangingPorts?(record: ClusterRecord): Promise<boolean>;
  /** The datacenters that are detached from a network. */
  findDisconnected?(record: ClusterRecord): Promise<readonly DatacenterId[]>;
  /** The error for a healthy cluster to which this command cannot connect; undefined if that is not known to be so. */
  findNoRoute?(record: ClusterRecord): Promise<KvorumError | undefined>;
  /** A datacenter's local data directory; null if it is elsewhere. */
  dataDirectoryOf(record: ClusterRecord, datacenter: DatacenterId): string | null;
  /** Rereads the record: membership may have changed. */
  reread(record: ClusterRecord): ClusterRecord;
  /** Saves the membership for nodes that start later; a no-op for externally managed nodes. */
  saveMembership(record: ClusterRecord): Promise<void>;
}
