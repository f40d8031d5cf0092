// A replica's place in the cluster, and its peers.
import type { DatacenterId, Region } from "@kvorum/base";
import type { Configuration } from "@kvorum/raft";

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
