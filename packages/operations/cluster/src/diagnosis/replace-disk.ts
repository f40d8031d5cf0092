// Advises giving up a node's data, but only if the statuses show that the cluster does not need that copy.
import { findLeader } from "@kvorum/replica";
import type { ClusterNodeStatus } from "../cluster.ts";
import { groupByHistory, isStoppedByHistory } from "../operator/histories.ts";

/** @param replaced the nodes whose data would be given up */
export function replaceDiskAdvice(replaced: readonly string[], nodes: readonly ClusterNodeStatus[]): string {
  const names = replaced.join(", ");
  const steps = replaceDiskSteps(replaced);
  const isOneHistory = groupByHistory(nodes.filter((node) => !isStoppedByHistory(node))).length === 1;
  const leader = findHealthyLeader(nodes.filter(({ datacenter }) => !replaced.includes(datacenter)));
  // Empty nodes have nothing to keep, and may be the ones that withhold the region lease.
  const hasData = nodes.some(({ datacenter, lastIndex }) => replaced.includes(datacenter) && lastIndex > 0);
  if (leader === undefined || !isOneHistory || (hasData && leader.lease?.held === false)) {
    return `keep the data of ${names}: no other copy is known to be healthy`;
  }
  // A node also diverges from a leader that lacks committed entries, and no status shows which side is right.
  const hasDiverged = nodes.some(
    (node) => replaced.includes(node.datacenter) && node.diverged !== null && !isStoppedByHistory(node),
  );
  return hasDiverged
    ? `if a majority of the voters lost their disks, keep the data of ${names}: it may be the only copy of acknowledged writes; otherwise ${steps}`
    : `${leader.datacenter} leads with a healthy copy, so ${steps}`;
}

export function replaceDiskSteps(replaced: readonly string[]): string {
  const names = replaced.join(", ");
  return replaced.length === 1
    ? `stop ${names}, move its data aside, and start it on an empty directory`
    : `stop ${names} together, move their data aside, and start each on an empty directory`;
}

/** A leader with a majority of healthy voters. */
function findHealthyLeader(nodes: readonly ClusterNodeStatus[]): ClusterNodeStatus | undefined {
  const healthy = nodes.filter(
    ({ diverged, isRecovering, appliedIndex }) => diverged === null && !isRecovering && appliedIndex > 0,
  );
  const leader = findLeader(healthy);
  if (leader === undefined) {
    return undefined;
  }
  const { voters } = leader.configuration;
  const present = healthy.filter(({ datacenter, epoch }) => voters.includes(datacenter) && epoch === leader.epoch);
  return 2 * present.length > voters.length ? leader : undefined;
}
