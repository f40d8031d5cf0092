// The nodes that could claim an epoch for the target region when the primary is lost.
import type { Region } from "@kvorum/base";
import type { ClusterNodeStatus } from "../cluster.ts";

/** Those of the region that can lead, the most advanced first. */
export function claimCandidates<Status extends ClusterNodeStatus>(
  statuses: readonly Status[],
  region: Region,
): readonly Status[] {
  return statuses
    .filter((status) => status.region === region && status.diverged === null && status.catchUp?.kind !== "snapshot")
    .toSorted((a, b) => b.epoch - a.epoch || b.lastIndex - a.lastIndex);
}
