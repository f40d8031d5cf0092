// The target of operator steps: a cluster's datacenters, wherever they run, and its clock.
import { type DatacenterId, KvorumError, type Region } from "@kvorum/base";
import type { Operation, Outcome } from "@kvorum/kv";
import type { Fork, LogPosition, NodeLogPage } from "@kvorum/protocol";
import type { Configuration } from "@kvorum/raft";
import type { ControlRequest, VoterLog } from "@kvorum/replica";
import type { ClusterClock, ClusterNodeStatus, Run } from "../cluster.ts";
import { ofOneHistory } from "./histories.ts";

export interface Operator {
  readonly clock: ClusterClock;
  /** Of the datacenters that answer now. */
  statuses(): Promise<readonly ClusterNodeStatus[]>;
  /**
   * Sends a request to one datacenter, and returns its log position on completion. @throws KvorumError — the node's
   * error
   */
  ask(datacenter: DatacenterId, request: ControlRequest): Promise<LogPosition>;
}

/** What a forced failover needs besides. */
export interface FailoverOperator extends Operator {
  /** Every datacenter of the cluster. */
  readonly members: readonly { readonly datacenter: DatacenterId; readonly region: Region }[];
  /** False if a node that does not answer may be serving, on another host. */
  readonly reachesAllRunning: boolean;
  /** The peers that answer a datacenter's ping now. @throws KvorumError — the node's error */
  reachedFrom(datacenter: DatacenterId): Promise<readonly DatacenterId[]>;
  wallNowMs(): number;
  /** How far the clock of the log's entries is ahead of that one, by the statuses so far. Default: 0. */
  readonly wallOffsetMs?: number;
  /** At one datacenter, without retries. Never rejects: errors become failed outcomes. */
  submit(datacenter: DatacenterId, operation: Operation): Promise<Outcome>;
  /** @throws KvorumError — the node's error */
  readLog(datacenter: DatacenterId, fromIndex: number): Promise<Pick<NodeLogPage, "firstIndex" | "frames">>;
  /** Logs that cannot be read are left out. */
  openVoterLogs(voters: readonly DatacenterId[], fork: Fork, history?: string): Promise<VoterLogs>;
}

/** What a change of members needs besides. */
export interface MemberOperator extends Operator {
  /** The datacenters of the operator's cluster file. */
  readonly members: FailoverOperator["members"];
  /** Gives a datacenter's address to every node that runs. @throws KvorumError unreachable — the datacenter does not run */
  announceAddress(datacenter: DatacenterId): Promise<void>;
  /** Makes these nodes drop the address of a removed datacenter. */
  forgetAddress(datacenter: DatacenterId, nodes: readonly DatacenterId[]): Promise<void>;
  /** Records the voters and learners for the nodes that kvorum itself starts later. */
  saveConfiguration(configuration: Configuration): Promise<void>;
}

export interface VoterLogs extends AsyncDisposable {
  readonly logs: readonly VoterLog[];
  /** Voters that are in a later epoch and have no branch: they had no such entries, or their disks were replaced. */
  readonly withoutBranch: readonly DatacenterId[];
  /** Why some running voters denied the request. */
  readonly refusal?: KvorumError | undefined;
}

/** No cancellation and no progress reporting. */
export const DEFAULT_RUN: Run = { signal: new AbortController().signal, onProgress: () => undefined };

/** @throws KvorumError unreachable — no node answers; data_mismatch — they have several histories */
export async function mustGetStatuses(
  operator: Operator & Pick<FailoverOperator, "members">,
): Promise<readonly ClusterNodeStatus[]> {
  const statuses = ofOneHistory(await operator.statuses());
  if (statuses.length === 0) {
    throw new KvorumError("unreachable", `none of the ${operator.members.length} datacenters answers`);
  }
  return statuses;
}
