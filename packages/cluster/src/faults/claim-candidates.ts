// The nodes that could claim an epoch for the target region when the primary is lost.
import type { Region } from "@kvorum/base";
import type { ReplicaStatus } from "@kvorum/replica";

interface Candidate extends Pick<ReplicaStatus, "region" | "role"> {
  readonly epoch: number;
  readonly lastIndex: number;
  readonly diverged: object | null;
  readonly catchUp: { readonly kind: string } | null;
}

/**
 * Those of the region that can lead, the most advanced first. A leader there precedes its followers, which refuse to claim: only the
 * leader knows that it has lost the region lease.
 */
export function claimCandidates<Status extends Candidate>(
  statuses: readonly Status[],
  region: Region,
): readonly Status[] {
  return statuses
    .filter((status) => status.region === region && status.diverged === null && status.catchUp?.kind !== "snapshot")
    .toSorted(
      (a, b) =>
        b.epoch - a.epoch || Number(b.role === "leader") - Number(a.role === "leader") || b.lastIndex - a.lastIndex,
    );
}
