// Quarantined branches: log suffixes abandoned by a forced failover. They are never silently deleted or restored.
import { assert, createLogIndex, type Epoch, type LogIndex, type WallMs } from "@kvorum/base";
import type { Entry } from "@kvorum/raft";
import { BRANCH_SLICE_BYTES } from "../limits.ts";

export interface Branch {
  /**
   * `epoch-<epoch>-after-<forkIndex>`: the same branch has the same id in every datacenter. Further branches that fork
   * at the same position are kept too, with the suffix `-2` and so on.
   */
  readonly id: string;
  /** The epoch of its entries. */
  readonly epoch: Epoch;
  /** The last index that the branch has in common with the surviving lineage. */
  readonly forkIndex: LogIndex;
  /** The first entry that it holds: right after the fork, unless the log had been compacted beyond that. */
  readonly firstIndex: LogIndex;
  readonly lastIndex: LogIndex;
  /** This replica's commit index in that epoch: later entries may never have been acknowledged. */
  readonly commitIndex: LogIndex;
  readonly bytes: number;
  readonly quarantinedAtMs: WallMs;
}

export interface BranchStore {
  /** Sorted by fork position. */
  list(): readonly Branch[];
  /** Resolves once the whole branch is on disk. A saved branch is never overwritten: each id is saved once. */
  save(branch: Branch, entries: readonly Entry[]): Promise<void>;
  /** Entries from..to of a branch, at least one if `from` is present, at most about `bytesMax`. Empty for an unknown branch. */
  entries(id: string, from: LogIndex, bytesMax: number): readonly Entry[];
}

/** Reads in slices, since a branch may not fit in memory. */
export function* branchEntries(
  branches: Pick<BranchStore, "entries">,
  { id, firstIndex, lastIndex }: Branch,
): Generator<Entry> {
  let next = firstIndex;
  while (next <= lastIndex) {
    const entries = branches.entries(id, next, BRANCH_SLICE_BYTES);
    yield* entries;
    const last = entries.at(-1);
    assert(last !== undefined, `branch ${id} has its entry ${next} of ${firstIndex}..${lastIndex}`);
    next = createLogIndex(last.index + 1);
  }
}
