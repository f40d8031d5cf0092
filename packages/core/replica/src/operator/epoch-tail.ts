// This node's entries of an epoch after the fork, for a lost-write certificate. They are in the log until the node
// learns of the next epoch, then in branches. A voter that promised before learning of it has them in two parts.
import { createLogIndex, type Epoch, type LogIndex } from "@kvorum/base";
import type { Entry } from "@kvorum/raft";
import { BRANCH_SLICE_BYTES } from "../limits.ts";
import { type BranchStore, branchEntries } from "../ports/branch-store.ts";
import type { LogStore } from "../ports/log-store.ts";
import type { ReplicaStatus } from "./status.ts";

/** The epoch that ended, and its last index in the surviving lineage. */
interface Fork {
  readonly epoch: Epoch;
  readonly forkIndex: LogIndex;
}

interface EpochTailBatch {
  readonly commitIndex: number;
  readonly frames: readonly Uint8Array[];
}

export interface TailSources {
  readonly log: Pick<LogStore, "lineage" | "firstIndex" | "lastIndex" | "slice">;
  readonly branches: BranchStore;
  readonly status: Pick<ReplicaStatus, "commitIndex" | "isRecovering"> & Partial<Pick<ReplicaStatus, "diverged">>;
}

/**
 * Reads synchronously, since the log may become a branch at any time. One empty batch: the node had nothing after the
 * fork. No batches: unknown, because in a later epoch a disk that had nothing looks like a replaced one.
 */
export function readEpochTail({ log, branches, status }: TailSources, fork: Fork): readonly EpochTailBatch[] {
  if (status.diverged?.index === 0) {
    // The log is that of a provisional cluster, which replaced the voter's.
    return [];
  }
  const isOfEpoch = log.lineage.epoch === fork.epoch && log.lastIndex > 0 && !status.isRecovering;
  // A branch is named after its last epoch, and may begin in an earlier one.
  const kept = branches
    .list()
    .filter((it) => it.epoch === fork.epoch || (it.epoch > fork.epoch && it.forkIndex <= fork.forkIndex));
  const found = [
    ...kept.flatMap((branch) => [...branchEntries(branches, branch)]),
    ...(isOfEpoch ? logEntries(log, fork) : []),
  ];
  const tail = newestRun(found.filter(({ epoch, index }) => epoch === fork.epoch && index > fork.forkIndex));
  if (tail.length === 0 && !(isOfEpoch && log.lastIndex <= fork.forkIndex)) {
    return [];
  }
  const commitIndex = Math.max(isOfEpoch ? status.commitIndex : 0, ...kept.map((branch) => branch.commitIndex));
  return batchesOf(tail).map((frames) => ({ commitIndex, frames }));
}

function* logEntries(log: TailSources["log"], { forkIndex }: Fork): Generator<Entry> {
  for (let next = Math.max(forkIndex + 1, log.firstIndex); next <= log.lastIndex;) {
    const entries = log.slice(createLogIndex(next), log.lastIndex, BRANCH_SLICE_BYTES);
    yield* entries;
    next += Math.max(1, entries.length);
  }
}

/**
 * Merges possibly overlapping parts into one log. It ends with the newest entry (Raft §5.4.1), and extends back to the
 * nearest gap.
 */
function newestRun(entries: readonly Entry[]): readonly Entry[] {
  const run: Entry[] = [];
  for (const entry of entries.toSorted((a, b) => b.term - a.term || b.index - a.index)) {
    const after = run.at(-1);
    if (after === undefined || entry.index === after.index - 1) {
      run.push(entry);
    }
  }
  return run.reverse();
}

/** Returns at least one batch. */
function batchesOf(entries: readonly Entry[]): readonly (readonly Uint8Array[])[] {
  let batch: Uint8Array[] = [];
  let sizeBytes = 0;
  const batches = [batch];
  for (const { frame } of entries) {
    if (sizeBytes > 0 && sizeBytes + frame.length > BRANCH_SLICE_BYTES) {
      batch = [];
      batches.push(batch);
      sizeBytes = 0;
    }
    batch.push(frame);
    sizeBytes += frame.length;
  }
  return batches;
}
