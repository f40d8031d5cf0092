// A replica's place in the cluster, and its peers.
import { type DatacenterId, parseRegion, type Region } from "@kvorum/base";
import type { Configuration } from "@kvorum/raft";

/** The region of a member that a node's settings do not list. It counts as a region, since it may be one that can promise an epoch. */
export const UNKNOWN_REGION = parseRegion("unknown-region");

export interface Member {
  readonly datacenter: DatacenterId;
  readonly region: Region;
}

export interface Placement extends Member {
  /** Every datacenter of the cluster, this one included; those of one region in relay order. */
  readonly members: readonly Member[];
  /** The initial configuration, used while the logs are empty. After that, it is read from the log. */
  readonly configuration: Configuration;
}
