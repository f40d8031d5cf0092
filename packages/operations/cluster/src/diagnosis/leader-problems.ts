// Problems of a cluster that has a leader: a second leader, and voters in the wrong places.
import type { DatacenterId } from "@kvorum/base";
import { isVoter, votersOf } from "@kvorum/raft";
import { findLeader } from "@kvorum/replica";
import type { ClusterNodeStatus } from "../cluster.ts";
import { VOTERS_TO_LOSE_ONE_MIN } from "../limits.ts";
import type { ClusterProblem } from "./situation.ts";

/** The learners of the leader's region, if the quorum tolerates no loss without them, as after a forced failover of 0.2.0. */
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

/** A false --primary-down, or a rollback, leaves a leader on each side of a partition. */
export function findRivalLeaders(nodes: readonly ClusterNodeStatus[]): ClusterProblem | null {
  const leaders = nodes.filter(({ role }) => role === "leader");
  if (leaders.length <= 1) {
    return null;
  }
  const detail = leaders.map(({ datacenter, epoch }) => `${datacenter} leads epoch ${epoch}`).join(", and ");
  const remedy =
    new Set(leaders.map(({ epoch }) => epoch)).size > 1
      ? "stop the earlier epoch's region, or restore its links: it then keeps what it has written since as a branch"
      : "unless an election has just ended, keep clients away and restore the links between them; doctor then compares their data";
  return { verdict: "bad", detail, remedy };
}

/** A planned failover passes through voters in two regions. It cannot be told from one that is still running. */
export function findUnfinishedMove(nodes: readonly ClusterNodeStatus[], clusterFlag: string): ClusterProblem | null {
  const leader = findLeader(nodes);
  if (leader === undefined) {
    return null;
  }
  const { members, configuration } = leader;
  const voting = Map.groupBy(
    members.filter(({ datacenter }) => isVoter(configuration, datacenter)),
    ({ region }) => region,
  );
  const regions = [...voting.keys()];
  const needsOtherRegion = 2 * (voting.get(leader.region)?.length ?? 0) <= votersOf(configuration).length;
  return regions.length <= 1
    ? null
    : {
        verdict: needsOtherRegion ? "bad" : "warning",
        detail: `the voters are in ${regions.join(" and ")}, as after an unfinished planned failover or datacenter add --voter${needsOtherRegion ? ", so every write needs another region" : ""}`,
        remedy: `unless a failover is still running, choose the primary region: ${regions.map((region) => `kvorum failover --to ${region}${clusterFlag}`).join(", or ")}`,
      };
}
