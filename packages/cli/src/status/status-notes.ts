// Anomalies in the cluster status, one sentence each.

import { type ClusterNodeStatus, type ClusterStatus, groupByHistory } from "@kvorum/cluster";
import { describeRemoval } from "@kvorum/replica";
import { replaceDiskAdvice } from "../advice/replace-disk.ts";

/** In datacenter order; empty for a healthy cluster. */
export function statusNotes({ configuration, datacenters, epoch }: ClusterStatus): readonly string[] {
  const { voters, outgoing } = configuration;
  const change =
    outgoing.length === 0
      ? []
      : [`membership change in progress: voters ${outgoing.join(", ")} become ${voters.join(", ")}`];
  const nodes = datacenters.flatMap(({ node }) => (node === null ? [] : [node]));
  return [
    ...change,
    ...adversaryNotes(nodes),
    ...nodes.flatMap((node) => notesOf(node, nodes, epoch).map((note) => `${node.datacenter}: ${note}`)),
  ];
}

/** A single note if all responding nodes have the same setting. */
function adversaryNotes(nodes: readonly ClusterNodeStatus[]): readonly string[] {
  const [bound, ...others] = new Set(nodes.map(({ adversaryBoundMs }) => adversaryBoundMs));
  if (others.length === 0) {
    return bound === null || bound === undefined ? [] : [formatAdversary(bound)];
  }
  return nodes.flatMap(({ datacenter, adversaryBoundMs }) =>
    adversaryBoundMs === null ? [] : [`${datacenter}: ${formatAdversary(adversaryBoundMs)}`],
  );
}

function formatAdversary(boundMs: number): string {
  return `the adversary is on: eventual reads miss what was committed in the last ${boundMs} ms`;
}

function notesOf(node: ClusterNodeStatus, nodes: readonly ClusterNodeStatus[], epoch: number): readonly string[] {
  const { catchUp, diverged, isRecovering, removal } = node;
  if (removal !== null) {
    return [describeRemoval(removal)];
  }
  return [
    ...(diverged === null ? [] : [formatDivergence(diverged, replaceDiskAdvice([node.datacenter], nodes))]),
    ...(node.isDiskFull ? ["its disk is full; it rejects writes, and resumes automatically once space is freed"] : []),
    ...(isRecovering ? ["lost its disk; it does not vote until it has caught up"] : []),
    ...(catchUp === null ? [] : [`catching up: ${formatCatchUp(catchUp)}`]),
    ...(node.epoch < epoch && groupByHistory(nodes).length <= 1 ? [`still in epoch ${node.epoch}`] : []),
  ];
}

function formatDivergence({ index, own, others }: NonNullable<ClusterNodeStatus["diverged"]>, advice: string): string {
  return index === 0
    ? `has stopped serving history ${own}, because it met history ${others}`
    : `diverged at index ${index} (state digest ${own}, the others have ${others}); it has stopped serving; ${advice}`;
}

function formatCatchUp(catchUp: NonNullable<ClusterNodeStatus["catchUp"]>): string {
  switch (catchUp.kind) {
    case "log":
      return `${catchUp.behindEntries} entries behind`;
    case "snapshot": {
      // The total is an estimate: the source's state continues changing while it is counted.
      const share = catchUp.rowsTotal === 0 ? 1 : Math.min(1, catchUp.rows / catchUp.rowsTotal);
      return `snapshot ${Math.floor(share * 100)} %`;
    }
  }
}
