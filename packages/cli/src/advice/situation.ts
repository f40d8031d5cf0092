// The cluster state that advice is based on: running nodes, the leader, and partitioned links.
import { shellWord } from "@kvorum/base";
import {
  type ClusterRecord,
  type ClusterStatus,
  linksFromStatus,
  readClusterStatus,
  readWanSettings,
} from "@kvorum/cluster";
import type { LinkChange, Topology } from "@kvorum/wan";
import { needsPrimaryDown } from "./lost-regions.ts";

export interface Situation {
  readonly topology: Topology;
  readonly status: ClusterStatus;
  /** Active link faults. */
  readonly changes: readonly LinkChange[];
  /** Without three regions and region leases, the operator must assert that the primary region is down. */
  readonly needsPrimaryDown: boolean;
  /** The command that starts the whole cluster; null if there is no single one. */
  readonly startCommand: string | null;
  /** The nodes are managed externally, so an unresponsive one may be running. */
  readonly isOnHosts?: boolean;
  /** Suffix that points a command at this cluster: "" or ` --cluster DIR`. */
  readonly clusterFlag: string;
}

/** @param named the value of --cluster */
export async function readSituation(known: ClusterRecord, named: string | undefined): Promise<Situation> {
  const record = known.site.reread(known); // membership may have changed
  return situationOf(record, await readClusterStatus(record), named);
}

export function situationOf(record: ClusterRecord, status: ClusterStatus, named: string | undefined): Situation {
  const { topology, settings } = record;
  const isOnHosts = record.site.kind === "hosts";
  const nodes = status.datacenters.flatMap(({ node }) => node ?? []);
  return {
    topology,
    status,
    isOnHosts,
    changes: (isOnHosts ? linksFromStatus(status) : readWanSettings(record)).active,
    needsPrimaryDown: settings.regionLeaseMs === 0 || needsPrimaryDown(nodes, topology.regions.length),
    startCommand: record.site.kind === "containers" ? "docker compose up -d --wait" : null,
    clusterFlag: clusterFlagOf(named),
  };
}

/** The suffix that points a command at the same cluster. */
export function clusterFlagOf(named: string | undefined): string {
  if (named === undefined) {
    return "";
  }
  return ` --cluster ${shellWord(named)}`;
}
