// This node's entries of an epoch after the fork, for a lost-write certificate. They are in the log until the node
// learns of the next epoch, then in branches. A voter that promised before learning of it has them in two parts.
import { createLogIndex } from "@kvorum/base";
import type { EpochTailBatch, Fork } from "@kvorum/protocol";
import type { Entry } from "@kvorum/raft";
import type { BranchStore, LogStore, ReplicaStatus } from "@kvorum/replica";
import { branchEntries } from "./branch-commands.ts";
import { BRANCH_BATCH_BYTES_MAX } from "./limits.ts";

export interface TailSources {
  readonly log: Pick<LogStore, "lineage" | "firstIndex" | "lastIndex" | "slice">;
  readonly branches: BranchStore;
  readonly status: Pick<ReplicaStatus, "commitIndex" | "isRecovering">;
}

/**
 * Reads synchronously, since the log may become a branch at any time. One empty batch: the node had nothing after the
 * fork. No batches: unknown, because in a later epoch a disk that had nothing looks like a replaced one.
 */
export function readEpochTail({ log, branches, status }: TailSources, fork: Fork): readonly EpochTailBatch[] {
  const isOfEpoch = log.lineage.epoch === fork.epoch && log.lastIndex > 0 && !status.isRecovering;
  const kept = branches.list().filter(({ epoch }) => epoch === fork.epoch);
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
  for (let next = Math.max(forkIndex + 1, log.firstIndex); next <= log.lastIndex; ) {
    const entries = log.slice(createLogIndex(next), log.lastIndex, BRANCH_BATCH_BYTES_MAX);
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
    if (sizeBytes > 0 && sizeBytes + frame.length > BRANCH_BATCH_BYTES_MAX) {
      batch = [];
      batches.push(batch);
      sizeBytes = 0;
    }
    batch.push(frame);
    sizeBytes += frame.length;
  }
  return batches;
}
