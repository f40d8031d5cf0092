// What a cluster is like at the moment, as far as advice needs it: who runs, who leads, and which links carry nothing.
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
  /** Changes of links in force. */
  readonly changes: readonly LinkChange[];
  /** Without three regions and their leases nobody but the operator can say that the primary region is gone. */
  readonly needsWordOfLoss: boolean;
  /** What starts the cluster as a whole; null: no one command does. */
  readonly startCommand: string | null;
  /** Somebody else starts and stops the datacenters, and one that is silent may run. */
  readonly isOnHosts?: boolean;
  /** What commands need after them so that they mean this cluster: "", or ` --cluster DIR`. */
  readonly clusterWords: string;
}

export const REGIONS_FOR_PROMISES = 3;

/** @param named what --cluster gave */
export async function lookAt(known: ClusterRecord, named: string | undefined): Promise<Situation> {
  const record = known.site.reread(known); // who takes part may have changed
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
    needsWordOfLoss: topology.regions.length < REGIONS_FOR_PROMISES || isLeaseOff,
    startCommand: record.site.kind === "containers" ? "docker compose up -d --wait" : null,
    clusterWords: clusterWordsOf(named),
  };
}

/** For the end of a command that is meant for the same cluster. */
export function clusterWordsOf(named: string | undefined): string {
  if (named === undefined) {
    return "";
  }
  return ` --cluster ${/^[\w./:@-]+$/.test(named) ? named : `'${named.replaceAll("'", "'\\''")}'`}`;
}
