// The target of operator steps: a cluster's datacenters, wherever they run, and its clock.
import type { DatacenterId } from "@kvorum/base";
import type { LogPosition } from "@kvorum/protocol";
import type { ControlRequest } from "@kvorum/replica";
import type { ClusterClock, ClusterNodeStatus, Run } from "../cluster.ts";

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

/** No cancellation and no progress reporting. */
export const DEFAULT_RUN: Run = { signal: new AbortController().signal, onProgress: () => undefined };
