// What a node's settings say about its cluster. They decide the members, regions and voters only until the log does (membership.ts).
import { parseRegion } from "@kvorum/base";
import type { Configuration, Member } from "@kvorum/raft";

/**
 * The region of a member that neither the log nor a node's settings place. It counts as a region, since it may be one that can promise
 * an epoch.
 */
export const UNKNOWN_REGION = parseRegion("unknown-region");

export interface Placement extends Member {
  /** The datacenters that the node has addresses of, itself included; those of one region in relay order. */
  readonly members: readonly Member[];
  /** The voters and learners of a new cluster. */
  readonly configuration: Configuration;
}
