// A primary region whose quorum tolerates no loss although it has the datacenters for that, as after a forced failover of 0.2.0.
import type { DatacenterId } from "@kvorum/base";
import type { ClusterNodeStatus } from "../cluster.ts";
import { VOTERS_TO_LOSE_ONE_MIN } from "../limits.ts";

/** The learners of the leader's region, if they would complete such a quorum. */
export function findMissingVoters(
  leader: ClusterNodeStatus,
  nodes: readonly ClusterNodeStatus[],
): readonly DatacenterId[] {
  const { voters, learners } = leader.configuration;
  const missing = nodes.filter(({ region, datacenter }) => region === leader.region && learners.includes(datacenter));
  const wouldTolerate =
    voters.length < VOTERS_TO_LOSE_ONE_MIN && voters.length + missing.length >= VOTERS_TO_LOSE_ONE_MIN;
  return wouldTolerate ? missing.map(({ datacenter }) => datacenter) : [];
}
