// What is known of a cluster of real datacenters: who takes part, where they are reached, and where they run.
import { type DatacenterId, KvorumError, type Region } from "@kvorum/base";
import type { ClientAccess } from "@kvorum/protocol";
import { meantPlaceText, type Topology } from "@kvorum/wan";
import type { NodeSettings } from "./node-settings.ts";
import type { Site } from "./site.ts";

/** One datacenter: one node. */
export interface DatacenterRecord {
  readonly datacenter: DatacenterId;
  readonly region: Region;
  readonly host: string;
  readonly grpcPort: number;
  readonly httpPort: number;
  /** That of its cluster. A function, so that a datacenter can be printed and saved without the secrets. */
  readonly access?: () => ClientAccess;
}

export interface ClusterRecord {
  readonly id: string;
  /** Absolute; what was told to the nodes is noted there, and a cluster of processes has its data in it. */
  readonly folder: string;
  /** The user named the folder with --data: `down` keeps it. */
  readonly keepsData: boolean;
  readonly startedAtMs: number;
  /** The command that stays with the cluster and stops it; null when it was detached. */
  readonly launcherPid: number | null;
  readonly seed: number;
  readonly topology: Topology;
  readonly datacenters: readonly DatacenterRecord[];
  /** Who voted and who learned when an operator last changed it; null: as the topology has it. */
  readonly configuration: Membership | null;
  readonly settings: NodeSettings;
  /**
   * HTTP ports that the datacenters of a region share, so that a client finds one that lives; none where the machine
   * cannot, or for a region that has joined later.
   */
  readonly regionPorts: Readonly<Record<string, number>>;
  /** What KV Connect clients must show; null: nobody here knows it, or none was drawn. */
  readonly accessToken: string | null;
  /** What a protected cluster is shown; it holds secrets, and is never printed or saved. */
  readonly access?: ClientAccess;
  readonly site: Site;
}

/** What a datacenter with an empty disk needs to know before it takes part. */
export interface Membership {
  readonly voters: readonly DatacenterId[];
  readonly learners: readonly DatacenterId[];
}

/** For messages: its folder, which a cluster on other hosts has not. */
export function nameOfCluster({ site, id, folder }: ClusterRecord): string {
  return site.kind === "hosts" ? id : folder;
}

/** host:port of a node's gRPC listener. */
export function grpcAddressOf(datacenter: DatacenterRecord): string {
  return `${datacenter.host}:${datacenter.grpcPort}`;
}

/** Base URL of a node's HTTP listener. */
export function httpUrlOf(datacenter: DatacenterRecord): string {
  return `${speaksTls(datacenter) ? "https" : "http"}://${datacenter.host}:${datacenter.httpPort}`;
}

/** Whether both of its listeners do. */
export function speaksTls(datacenter: DatacenterRecord): boolean {
  return datacenter.access?.().tls !== undefined;
}

/** What clients are given. By name: behind port mappings (containers) the cluster's own idea of its addresses leads nowhere. */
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
    const hint = inRegion.length === 0 ? meantPlaceText(name, known) : `the region has ${known.join(", ")}`;
    throw new KvorumError("invalid_argument", `no datacenter ${JSON.stringify(name)}; ${hint}`);
  }
  return found;
}
