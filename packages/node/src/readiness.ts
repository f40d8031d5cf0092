// Whether clients should be routed to this node, and a rolling update may proceed to the next.
import type { ReplicaStatus } from "@kvorum/replica";
import { CAUGHT_UP_LAG_ENTRIES_MAX } from "./limits.ts";

type Progress = Pick<ReplicaStatus, "role" | "appliedIndex" | "lagEntries" | "isRecovering" | "freshnessAgeMs">;

export function isCatchingUp({ appliedIndex, lagEntries }: Progress): boolean {
  return appliedIndex === 0 || lagEntries > CAUGHT_UP_LAG_ENTRIES_MAX;
}

/**
 * A voter does not know its lag, so it must have caught up with its leader once. It then stays ready without a leader,
 * like a partitioned learner: both serve eventual reads.
 */
export function createReadiness(): (progress: Progress) => boolean {
  let hasCaughtUp = false;
  return (progress) => {
    hasCaughtUp ||= !progress.isRecovering && (progress.role === "learner" || progress.freshnessAgeMs !== null);
    return hasCaughtUp && !isCatchingUp(progress);
  };
}
