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

export const REGIONS_FOR_PROMISES = 3;

/** @param named the value of --cluster */
export async function readSituation(known: ClusterRecord, named: string | undefined): Promise<Situation> {
  const record = known.site.reread(known); // membership may have changed
  const { topology, settings } = record;
  const status = await readClusterStatus(record);
  const isOnHosts = record.site.kind === "hosts";
  const isLeaseOff =
    settings.regionLeaseMs === 0 || status.datacenters.some(({ node }) => node?.runtime?.regionLeaseMs === 0);
  return {
    topology,
    status,
    isOnHosts,
    changes: (isOnHosts ? linksFromStatus(status) : readWanSettings(record)).active,
    needsPrimaryDown: topology.regions.length < REGIONS_FOR_PROMISES || isLeaseOff,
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
