// The durable log of one replica: hard state, lineage and entries.
import type { DatacenterId, Epoch, LogIndex } from "@kvorum/base";
import type { Entry, HardState, LogBase, LogReader } from "@kvorum/raft";

/** This replica's current epoch, and its promise of a later one. */
export interface LineageRecord {
  /** The epoch that this replica participates in. */
  readonly epoch: Epoch;
  /** A promise never again to participate in an epoch before this one, and its claimant. */
  readonly promised: { readonly epoch: Epoch; readonly claimant: DatacenterId } | null;
  /** State and log are being discarded for those of a later epoch; the branch is saved. Completed at the next open. */
  readonly resetting: boolean;
}

export interface LogAppend {
  readonly hardState: HardState | undefined;
  /** Contiguous; they replace everything at and after entries[0].index. Empty to write only the hard state. */
  readonly entries: readonly Entry[];
  /** Drops every entry after this index; only with empty `entries`. */
  readonly truncateAfter?: LogIndex;
  readonly lineage?: LineageRecord;
}

/** Reads are synchronous and see only durable appends. Returned entries own their bytes. */
export interface LogStore extends LogReader {
  /** As read from disk at open. {term 0, no vote, commit 0} for a new log. */
  readonly hardState: HardState;
  /** As read from disk, or as last appended. {epoch 0, nothing promised} for a new log. */
  readonly lineage: LineageRecord;
  /** Total size of the frames, in bytes. After a restart it is an estimate until the log has been compacted. */
  readonly sizeBytes: number;
  /**
   * Resolves once everything is flushed; acknowledgements, votes and terms rely on this. At most one append is in
   * flight. Within an epoch, the caller must never lower the term or retract a vote.
   * @throws KvorumError disk_full — no free space, and waiting is not enabled (disk-capacity.ts); the node stops
   * @throws KvorumError disk_failed — a write or flush failed; never retried
   */
  append(append: LogAppend): Promise<void>;
  /**
   * Drops every entry up to `through`, inclusive; that entry becomes the base. Reads reflect it once this resolves. May
   * run while an append is in flight. Precondition: base.index ≤ through ≤ lastIndex.
   */
  compact(through: LogIndex): Promise<void>;
  /**
   * Drops every entry: the log is empty and continues after `base`. Hard state and lineage change in the same atomic
   * write. Must not be called while an append is in flight. With `leavesHistory`, the term and the vote may be taken back.
   */
  reset(
    base: LogBase,
    change: { readonly hardState?: HardState; readonly lineage?: LineageRecord; readonly leavesHistory?: true },
  ): Promise<void>;
  entryAt(index: LogIndex): Entry | undefined;
  close(): Promise<void>;
}
