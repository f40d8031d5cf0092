// Advises giving up a node's data, but only if the statuses show that the cluster does not need that copy.
import { caughtUpIndexOf, findLeader } from "@kvorum/replica";
import type { ClusterNodeStatus } from "../cluster.ts";
import { groupByHistory, isStoppedByHistory } from "../operator/histories.ts";

/** @param replaced the nodes whose data would be given up */
export function replaceDiskAdvice(replaced: readonly string[], nodes: readonly ClusterNodeStatus[]): string {
  const names = replaced.join(", ");
  const steps = replaceDiskSteps(replaced);
  const leader = findOtherCopy(replaced, nodes);
  if (leader === undefined) {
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

/** What can be saved from the nodes that run without their data directories. Precondition: there is one. */
export function lostDirectoryAdvice(nodes: readonly ClusterNodeStatus[], clusterFlag: string): string {
  const lost = nodes.filter(({ isDirectoryLost }) => isDirectoryLost);
  const names = lost.map(({ datacenter }) => datacenter);
  const listed = names.join(", ");
  const restart = `stop ${listed}, and start ${names.length === 1 ? "it" : "each"} on an empty directory`;
  const leader = findOtherCopy(names, nodes);
  if (leader !== undefined) {
    return `${leader.datacenter} leads with a healthy copy, so ${restart}`;
  }
  const [newest] = nodes
    .filter((node) => node.appliedIndex > 0 && (node.diverged === null || isStoppedByHistory(node)))
    .filter(({ history }) => lost.some((node) => node.history?.id === history?.id))
    .toSorted((a, b) => b.epoch - a.epoch || caughtUpIndexOf(b) - caughtUpIndexOf(a));
  if (newest === undefined) {
    return `there is no state to save, so ${restart}`;
  }
  const otherwise = lost.every(({ role }) => role === "learner")
    ? restart
    : "start any node that is down, and run doctor again; if there is still no leader, run kvorum restore last-copy.backup --data restored (for a cluster on hosts, with its --cluster), stop all nodes, and start each on its restored directory";
  return [
    `keep ${listed} running, because deleted files last only as long as the process`,
    `save the data up to entry ${caughtUpIndexOf(newest)}: kvorum backup last-copy.backup --datacenter ${newest.datacenter}${clusterFlag}`,
    "then, if the directory was only moved, stop the node, move it back and start the node",
    `otherwise ${otherwise}`,
  ].join("; ");
}

/** The leader, if the statuses show that it has the data without these nodes. */
function findOtherCopy(
  replaced: readonly string[],
  nodes: readonly ClusterNodeStatus[],
): ClusterNodeStatus | undefined {
  const isOneHistory = groupByHistory(nodes.filter((node) => !isStoppedByHistory(node))).length === 1;
  const leader = findHealthyLeader(nodes.filter(({ datacenter }) => !replaced.includes(datacenter)));
  // Empty nodes have nothing to keep, and may be the ones that withhold the region lease.
  const hasData = nodes.some(({ datacenter, lastIndex }) => replaced.includes(datacenter) && lastIndex > 0);
  return !isOneHistory || (hasData && leader?.lease?.held === false) ? undefined : leader;
}

/** A leader with a majority of healthy voters. */
function findHealthyLeader(nodes: readonly ClusterNodeStatus[]): ClusterNodeStatus | undefined {
  const healthy = nodes.filter(
    ({ diverged, isRecovering, isDirectoryLost, appliedIndex }) =>
      diverged === null && !isDirectoryLost && !isRecovering && appliedIndex > 0,
  );
  const leader = findLeader(healthy);
  if (leader === undefined) {
    return undefined;
  }
  const { voters } = leader.configuration;
  const present = healthy.filter(({ datacenter, epoch }) => voters.includes(datacenter) && epoch === leader.epoch);
  return 2 * present.length > voters.length ? leader : undefined;
}
