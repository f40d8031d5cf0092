// The cluster state that advice is based on: running nodes, the leader, and partitioned links.
import { type DatacenterId, type KvorumError, shellWord } from "@kvorum/base";
import type { LinkChange, Topology } from "@kvorum/wan";
import type { ClusterStatus } from "../cluster.ts";

export interface Situation {
  readonly topology: Topology;
  readonly status: ClusterStatus;
  /** Active link faults. */
  readonly changes: readonly LinkChange[];
  /** The datacenters whose container is detached from a network. */
  readonly disconnected?: readonly DatacenterId[] | undefined;
  /** Set if the cluster is healthy, and this command cannot connect to it. The status then says nothing about the cluster. */
  readonly noRoute?: KvorumError | undefined;
  /** Without three regions and region leases, the operator must assert that the primary region is down. */
  readonly needsPrimaryDown: boolean;
  /** The command that starts the whole cluster; null if there is no single one. */
  readonly startCommand: string | null;
  /** The nodes are managed externally, so an unresponsive one may be running. */
  readonly isOnHosts?: boolean;
  /** Suffix that points a command at this cluster: "" or ` --cluster DIR`. */
  readonly clusterFlag: string;
}

/** The suffix that points a command at the same cluster. */
export function clusterFlagOf(named: string | undefined): string {
  if (named === undefined) {
    return "";
  }
  return ` --cluster ${shellWord(named)}`;
}

/** What a suggested command depends on. */
export type CommandContext = Pick<Situation, "clusterFlag" | "needsPrimaryDown" | "isOnHosts"> &
  Partial<Pick<Situation, "topology">>;

export interface ClusterProblem {
  readonly verdict: "warning" | "bad";
  readonly detail: string;
  readonly remedy: string;
}
