// How many entries a node lacks. A node that is cut off cannot count them itself, so every status of a cluster takes them from here.
import { isSameHistory } from "@kvorum/kv";
import type { ClusterNodeStatus } from "../cluster.ts";
import { findNewest } from "./find-newest.ts";

/** The entries that these nodes know to be committed, and that this node has not applied. Nodes of another history do not count. */
export function lagEntriesOf(node: ClusterNodeStatus, statuses: readonly ClusterNodeStatus[]): number {
  const peers = statuses.filter((it) => isOfOneHistory(it, node));
  const { epoch, lineage } = findNewest(peers) ?? node;
  const commitIndex = Math.max(0, ...peers.map((it) => (it.epoch === epoch ? it.commitIndex : 0)));
  // What a node has applied after its epoch ended was lost, and replaces no entry of the later epoch.
  const forkIndex = (lineage.find((it) => it.epoch > node.epoch)?.startIndex ?? Number.POSITIVE_INFINITY) - 1;
  return Math.max(node.lagEntries, commitIndex - Math.min(node.appliedIndex, forkIndex));
}

/** The node's status as users get it. */
export function withClusterLag<Status extends ClusterNodeStatus>(
  node: Status,
  statuses: readonly ClusterNodeStatus[],
): Status {
  return { ...node, lagEntries: lagEntriesOf(node, statuses) };
}

/** An empty node has no history yet, and fits any. */
export function isOfOneHistory(a: ClusterNodeStatus, b: ClusterNodeStatus): boolean {
  return a.history === null || b.history === null || isSameHistory(a.history.id, b.history.id);
}
