// The effects that Raft asks its driver to perform, and the log that it reads back. Persist before send, send before
// reply: this order is defined only here.
import type { DatacenterId, Epoch, LogIndex, Term, WallMs } from "@kvorum/base";
import type { Entry } from "./entry.ts";
import type { RaftMessage } from "./message.ts";

/** What must survive a crash besides entries (Raft figure 2). A log that ends before its commit index has lost entries (recovery.ts). */
export interface HardState {
  readonly term: Term;
  readonly vote: DatacenterId | null;
  /**
   * Highest index known to be committed: a hint that saves work after a restart, and may lag. LOG_INDEX_MAX, past the
   * end of any log, while this voter is recovering from data loss.
   */
  readonly commitIndex: LogIndex;
}

/** The entry that a compacted or reset log starts after. Index 0, term 0, epoch 0 if no entry was ever dropped. */
export interface LogBase {
  readonly index: LogIndex;
  readonly term: Term;
  readonly epoch: Epoch;
  readonly leaderTimeMs: WallMs;
}

/** Raft's synchronous view of the durable log; it contains only persisted entries. */
export interface LogReader {
  readonly base: LogBase;
  /** First index still present, base.index + 1; 1 for a log that was never compacted. */
  readonly firstIndex: LogIndex;
  /** Last index present, firstIndex - 1 when empty. */
  readonly lastIndex: LogIndex;
  /** Term of an entry, or of the base; undefined before the base or past the end. */
  termAt(index: LogIndex): Term | undefined;
  /** Entries from..to inclusive, at least one if present, at most about `bytesMax` of frames. */
  slice(from: LogIndex, to: LogIndex, bytesMax: number): readonly Entry[];
}

/** One batch of durable writes. Entries replace everything in the log at and after `entries[0].index`. */
export interface PersistRequest {
  /** Increments with each request; passed back to `Raft.persisted`. */
  readonly sequence: number;
  readonly hardState: HardState | undefined;
  readonly entries: readonly Entry[];
  /** Sent only once this request is durable: vote and append responses. */
  readonly messagesAfter: readonly RaftMessage[];
}

/** A read that the leader confirmed: serve it once the state machine has applied `index`. */
export interface ConfirmedRead {
  readonly readSequence: number;
  readonly index: LogIndex;
}

/** The leader has compacted the entries that this log needs next, so a snapshot at `index` or later is required. */
export interface SnapshotRequired {
  readonly from: DatacenterId;
  readonly index: LogIndex;
}

/** The effects of all steps since the last `takeReady`. */
export interface Ready {
  /** Send immediately, in this order. */
  readonly messages: readonly RaftMessage[];
  /** At most one request is outstanding: the next is issued only after `persisted`, and writes accumulate meanwhile. */
  readonly persist: PersistRequest | undefined;
  readonly confirmedReads: readonly ConfirmedRead[];
  /** Reads that can no longer be confirmed, since leadership was lost. */
  readonly abandonedReads: readonly number[];
  /** Repeated for as long as the snapshot is needed. */
  readonly snapshotWanted: SnapshotRequired | undefined;
}
