// What a simulated cluster offers to a sampled run, which simulates only part of a scenario's operations but must load links and CPUs as all
// of them would. Replicas and clients are not aware of it.
import type { DatacenterId } from "@kvorum/base";

export interface SamplingControls {
  /** Those of the replicas. */
  readonly settings: Readonly<Record<"regionLeaseMs" | "logKeptBytesMax", number>>;
  /** A CPU with this much work waiting rejects requests, in ms. */
  readonly cpuBacklogMsMax: number;
  /** A flush of up to this long blocks every operation of its node, in ms. */
  readonly blockingFlushMsMax: number;
  /** Null ends the sampling. */
  attach(hooks: SamplingHooks | null): void;
  /** Charges links and CPUs, at that time of the cluster's clock, for another read like a recent one of the group. */
  repeatReadAt(atMs: number, group: string): void;
  linkSpeed(from: DatacenterId, to: DatacenterId): { readonly bytesPerMs: number; readonly oneWayMs: number };
  /** `busyMs` and `offeredBytes`, which may still wait to be sent, include all connections that share the link's bandwidth. An end may be a client region. */
  linkTotals(from: string, to: string): Readonly<Record<"bytes" | "busyMs" | "offeredBytes", number>>;
}

export interface SamplingHooks {
  /** The factor by which the message is larger on its link. */
  weigh(shipment: Shipment): number;
  /** The group of a read that was served, and the bytes to add to its response. */
  describeRead(read: SampledRead): { readonly group: string; readonly extraBytes: number };
  /** Called for each response that reaches its client, except for the rejections of a full CPU. */
  onServed(request: ServedRequest): void;
  /** How much older the datacenter's state counts for a bounded read, in ms. */
  skippedAgeMsOf(datacenter: DatacenterId): number;
}

export interface ServedRequest {
  /** The name of its client. */
  readonly client: string;
  readonly kind: SampledRead["level"] | "list" | "write" | "other";
  readonly clientRegion: string;
  /** The datacenter that its client sent it to. */
  readonly datacenter: DatacenterId;
  /** `rejected`: the replica had too many open operations. */
  readonly outcome: "succeeded" | "rejected" | "failed";
  /** From the client and back, and the part of that in the replica. */
  readonly durationMs: number;
  readonly replicaMs: number;
  /** For how long it occupied the link to the datacenter, the CPU and the link back, and how long it waited for each. */
  readonly workMs: Readonly<Record<"request" | "cpu" | "response", number>>;
  readonly waitMs: ServedRequest["workMs"];
}

/** A message with entries of the log. */
export interface Shipment {
  readonly from: DatacenterId;
  readonly to: DatacenterId;
  readonly firstIndex: number;
  readonly lastIndex: number;
  /** The size of its entries, and its whole size. */
  readonly frameBytes: number;
  readonly wireBytes: number;
}

export interface SampledRead {
  /** The name of its client. */
  readonly client: string;
  readonly level: "strong" | "session" | "bounded" | "eventual";
  /** Its first range, and the number of entries found there. */
  readonly range: { readonly start: Uint8Array; readonly limit: number };
  readonly entries: number;
}
