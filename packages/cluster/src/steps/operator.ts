// Whom the steps of an operator go to: the datacenters of a cluster, wherever they run, and its clock.
import type { DatacenterId } from "@kvorum/base";
import type { LogPosition } from "@kvorum/protocol";
import type { ControlRequest } from "@kvorum/replica";
import type { ClusterClock, ClusterNodeStatus, Run } from "../cluster.ts";

export interface Operator {
  readonly clock: ClusterClock;
  /** Of the datacenters that answer now. */
  statuses(): Promise<readonly ClusterNodeStatus[]>;
  /** Asks one datacenter, and returns where its log stood when it was done. @throws KvorumError — its own */
  ask(datacenter: DatacenterId, request: ControlRequest): Promise<LogPosition>;
}

/** Who waits for as long as it takes, and wants to hear nothing. */
export const DEFAULT_RUN: Run = { signal: new AbortController().signal, onProgress: () => undefined };
