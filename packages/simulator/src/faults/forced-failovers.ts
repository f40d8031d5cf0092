// The forced failovers of a run, read from the final lineage: a claimant may crash before it responds, or end a later epoch than asked.
import { createLogIndex, type DatacenterId, type Epoch, type LogIndex, mustExist } from "@kvorum/base";
import type { PrimaryLoss } from "@kvorum/cluster";
import { decodeConfiguration, type Entry } from "@kvorum/raft";
import type { Lineage } from "@kvorum/replica";

export interface ForcedFailover {
  readonly epoch: Epoch;
  /** The last index that the new epoch shares with the old one. */
  readonly forkIndex: LogIndex;
  readonly oldEpoch: Epoch;
  readonly oldVoters: readonly DatacenterId[];
}

/** @param entries of the lineage, from index 1 */
export function findForcedFailovers(
  losses: readonly PrimaryLoss[],
  lineage: Lineage,
  entries: readonly Entry[],
): readonly ForcedFailover[] {
  const claimed = losses.filter(({ isClaimed }) => isClaimed);
  return (claimed.length === 0 ? [] : lineage.slice(1)).map(({ epoch, startIndex }, i) => {
    const oldEpoch = mustExist(lineage[i], "the previous epoch").epoch;
    const forkIndex = createLogIndex(startIndex - 1);
    const oldVoters = claimed.find((loss) => loss.oldEpoch === oldEpoch)?.oldVoters ?? votersAt(entries, forkIndex);
    return { oldEpoch, oldVoters, epoch, forkIndex };
  });
}

/** An epoch begun by a failover starts with a configuration entry. */
function votersAt(entries: readonly Entry[], index: LogIndex): readonly DatacenterId[] {
  const last = entries.slice(0, index).findLast(({ kind }) => kind === "configuration");
  return decodeConfiguration(mustExist(last, `a configuration before index ${index}`).payload).voters;
}
