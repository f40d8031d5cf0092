// Builds the cluster status from the datacenters' responses.

import { rpoExposureOf } from "@kvorum/measurements/rpo-exposure";
import type { Configuration } from "@kvorum/raft";
import { findLeader } from "@kvorum/replica";
import type { Topology } from "@kvorum/wan";
import type { ClusterNodeStatus, ClusterStatus, DatacenterStatus } from "../cluster.ts";
import { findNewest } from "./find-newest.ts";
import { groupByHistory } from "./histories.ts";
import { isOfOneHistory, lagEntriesOf } from "./lag-entries.ts";

/** One datacenter's response, before comparison with the others. */
export type DatacenterAnswer = Omit<DatacenterStatus, "learner" | "lagEntries">;

/** @param known the fallback if no node responds */
export function describeCluster(
  answered: readonly DatacenterAnswer[],
  known: { readonly topology: Topology; readonly configuration: Configuration },
): ClusterStatus {
  const nodes = answered.flatMap(({ node }) => (node === null ? [] : [node]));
  const newest = findNewest(nodes);
  const leader = findCurrentLeader(nodes);
  // The indexes of another history say nothing about the data at risk.
  const foreign = groupByHistory(nodes).flatMap((group) =>
    leader === undefined || group.nodes.includes(leader) ? [] : group.nodes,
  );
  const configuration = newest?.configuration ?? known.configuration;
  return {
    leader: leader?.datacenter ?? null,
    term: Math.max(0, ...nodes.filter(({ epoch }) => epoch === newest?.epoch).map(({ term }) => term)),
    epoch: newest?.epoch ?? 0,
    primaryRegion: newest?.primaryRegion ?? known.topology.primaryRegion,
    configuration,
    rpoExposure: rpoExposureOf(nodes.filter((node) => !foreign.includes(node))),
    datacenters: answered.map((answer) => ({
      ...answer,
      lagEntries: answer.node === null ? null : lagEntriesOf(answer.node, nodes),
      learner: ![...configuration.voters, ...configuration.outgoing].includes(answer.datacenter),
    })),
  };
}

/** A leader that a forced failover has replaced keeps its role while it is cut off, even if the new epoch has no leader. */
function findCurrentLeader(nodes: readonly ClusterNodeStatus[]): ClusterNodeStatus | undefined {
  const leader = findLeader(nodes);
  const newest = leader && findNewest(nodes.filter((node) => isOfOneHistory(node, leader)));
  return newest !== undefined && leader !== undefined && newest.epoch > leader.epoch ? undefined : leader;
}
