// Whether clients should be sent to this node, and a rolling update may take the next one away.
import type { ReplicaStatus } from "@kvorum/replica";
import { CAUGHT_UP_LAG_ENTRIES_MAX } from "./limits.ts";

type Progress = Pick<ReplicaStatus, "role" | "appliedIndex" | "lagEntries" | "isRecovering" | "freshnessAgeMs">;

export function isCatchingUp({ appliedIndex, lagEntries }: Progress): boolean {
  return appliedIndex === 0 || lagEntries > CAUGHT_UP_LAG_ENTRIES_MAX;
}

/**
 * A voter does not know how far behind it is, so it must once have had all that its leader had. From then on it is ready without a leader
 * too, as a learner that is cut off is: both serve eventual reads.
 */
export function createReadiness(): (progress: Progress) => boolean {
  let hasCaughtUp = false;
  return (progress) => {
    hasCaughtUp ||= !progress.isRecovering && (progress.role === "learner" || progress.freshnessAgeMs !== null);
    return hasCaughtUp && !isCatchingUp(progress);
  };
}
