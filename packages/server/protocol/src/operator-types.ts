// Operator types beyond node status (connections.ts): membership changes, failovers, and the branches left by a forced
// failover.

import type { DatacenterId, Epoch, LogIndex, Term, WallMs } from "@kvorum/base";
import type { Versionstamp } from "@kvorum/keyspace";
import type { HistoryAncestor, StateTable } from "@kvorum/kv";
import type { DatacenterAddress } from "./connections.ts";

/** A datacenter and its addresses. */
export type MemberAddress = Omit<DatacenterAddress, "voter">;

/** The log position when a request completed. */
export interface LogPosition {
  readonly epoch: Epoch;
  /** beginEpoch: the last index that the new epoch has in common with the old one. Otherwise the commit index. */
  readonly index: LogIndex;
  /** beginEpoch: the epoch that ended, with its voters at the fork. Absent from earlier releases. */
  readonly ended?: {
    readonly epoch: Epoch;
    readonly voters: readonly DatacenterId[];
    readonly wereVotersChanging: boolean;
  };
}

/** A log suffix abandoned by a forced failover, as stored on one node. */
export interface BranchInfo {
  /** The same at every node that keeps the branch. */
  readonly id: string;
  /** The epoch of its entries. */
  readonly epoch: Epoch;
  /** The last index that it shares with the surviving lineage. */
  readonly forkIndex: LogIndex;
  /** The branch's first entry on this node: the one after the fork, unless the node's log was compacted past that. */
  readonly firstIndex: LogIndex;
  readonly lastIndex: LogIndex;
  /** The node's commit index in that epoch. Later entries may never have been acknowledged. */
  readonly commitIndex: LogIndex;
  readonly bytes: number;
  readonly quarantinedAtMs: WallMs;
}

/** The point at which an epoch ended. */
export interface Fork {
  /** The epoch that ended. */
  readonly epoch: Epoch;
  /** The last index of that epoch in the surviving lineage. */
  readonly forkIndex: LogIndex;
}

/** A batch of a node's entries of an epoch after its fork. */
export interface EpochTailBatch {
  /** The node's commit index in that epoch. */
  readonly commitIndex: number;
  /** Contiguous entries, encoded for decodeEntry of @kvorum/raft. */
  readonly frames: readonly Uint8Array[];
}

/** One atomic write of a branch. */
export interface BranchCommand {
  /** The command's original versionstamp on the branch. */
  readonly versionstamp: Versionstamp;
  /** Encoded for decodeCommand of @kvorum/kv. */
  readonly command: Uint8Array;
  /** The leader's clock when it accepted the write. */
  readonly leaderTimeMs: WallMs;
}

/** Progress of applying a branch. */
export interface BranchApplyProgress {
  readonly applied: number;
  /** A checked key has changed since, so nothing was written. */
  readonly checkFailed: number;
  /** The client had retried it, or the branch was already applied. */
  readonly alreadyThere: number;
  readonly refused: number;
  /** The reason for the last rejection, or null. */
  readonly refusal: string | null;
}

/** A state's log position and owner. */
export interface StatePosition {
  readonly cluster: string;
  readonly datacenter: DatacenterId;
  /** The epoch of the last applied entry. */
  readonly epoch: Epoch;
  readonly index: LogIndex;
  readonly term: Term;
  readonly leaderTimeMs: WallMs;
  /** The approximate total over all tables. */
  readonly rows: number;
  /** The destinations to which the cluster is archived. */
  readonly archives: readonly string[];
}

/** One row of one table of a replica's state. */
export interface StateRow {
  readonly table: StateTable;
  readonly key: Uint8Array;
  readonly value: Uint8Array;
}

/** Rows of a replica's state, in the fixed order of the tables. */
export interface StateChunk {
  /** In the first chunk only. */
  readonly position: StatePosition | null;
  readonly rows: readonly StateRow[];
  /** CRC-32 of the rows, unsigned 32 bits. */
  readonly checksum: number;
  /** The checksums of all chunks up to this one, chained. */
  readonly chainedChecksum: number;
  readonly isLast: boolean;
}

/** How far an archive has got. */
export interface ArchivePosition {
  /** A node of another history ignores the position. */
  readonly history: string;
  readonly index: number;
  /** Every commit up to this time can be restored; 0: none can. */
  readonly restorableAtMs: number;
  /** A node keeps one position for each. Empty from release 0.3. */
  readonly destination: string;
  /** What is failing; empty: nothing. */
  readonly problem: string;
  /** The node forgets the destination, whatever its history. */
  readonly isRetired: boolean;
}

export interface LogRequest {
  /** 0: no entries. */
  readonly fromIndex: number;
  readonly archived: ArchivePosition | null;
}

/** The fields are described in admin.proto. */
export interface NodeLogPage {
  readonly cluster: string;
  readonly history: string;
  readonly ancestors: readonly HistoryAncestor[];
  readonly startedAtMs: number;
  readonly lineage: readonly { readonly epoch: Epoch; readonly startIndex: LogIndex }[];
  readonly firstIndex: number;
  readonly appliedIndex: number;
  readonly stateDigest: string;
  readonly completeAtMs: number;
  readonly frames: readonly Uint8Array[];
}
