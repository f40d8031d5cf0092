// A replica's status report.
import {
  createLogIndex,
  type DatacenterId,
  type Epoch,
  type InstantMs,
  type LogIndex,
  type Region,
  type Term,
  type WallMs,
} from "@kvorum/base";
import type { AppliedPosition } from "@kvorum/kv";
import { type Configuration, isVoter } from "@kvorum/raft";
import type { Membership } from "../cluster/membership.ts";
import type { Placement } from "../cluster/placement.ts";
import type { RegionExposure, RpoLedger } from "../cluster/rpo-ledger.ts";
import { APPLY_BATCH_BYTES_MAX, CATCH_UP_SHOWN_ENTRIES_MIN } from "../limits.ts";
import type { CommitTimes } from "../log/commit-times.ts";
import type { LogStore } from "../ports/log-store.ts";
import type { Lineage } from "../ports/peer-transport.ts";
import type { StateUsage } from "../ports/state-store.ts";
import type { LearnerRole } from "../roles/learner-role.ts";
import type { VoterRole } from "../roles/voter-role.ts";
import type { SnapshotProgress } from "../snapshots/snapshot-fetch.ts";
import { freshnessAgeMs } from "../staleness/freshness.ts";

/** The index at which this replica's state was first seen to diverge, and the mismatching digests. Index 0: two histories. */
export interface Divergence {
  readonly index: LogIndex;
  /** Digests at that index: this replica's, and another's. */
  readonly own: string;
  readonly others: string;
  /** The datacenter that reported `others`. */
  readonly datacenter: DatacenterId;
}

/** How a lagging replica catches up: from the log or from a snapshot. */
export type CatchUpStatus =
  | { readonly kind: "log"; readonly behindEntries: number }
  | { readonly kind: "snapshot"; readonly rows: number; readonly rowsTotal: number };

export interface ReplicaStatus {
  readonly datacenter: DatacenterId;
  readonly region: Region;
  readonly role: "leader" | "follower" | "candidate" | "pre_candidate" | "learner";
  readonly term: Term;
  readonly epoch: Epoch;
  readonly leader: DatacenterId | null;
  readonly lastIndex: LogIndex;
  readonly commitIndex: LogIndex;
  readonly appliedIndex: LogIndex;
  /** As defined in docs/reference/measurements.md; null if unknown. */
  readonly freshnessAgeMs: number | null;
  /**
   * Time since the leader sent the latest message received here, directly or relayed, in ms; null if there was none.
   */
  readonly silenceMs: number | null;
  /** Entries known to be committed but not yet applied here. */
  readonly lagEntries: number;
  /** Bytes of frames received but not yet applied; capped at about one megabyte. */
  readonly lagBytes: number;
  /** Hex digest of the applied state; equal at equal applied index on every replica. */
  readonly stateDigest: string;
  /** A learner's source. */
  readonly shipSource: DatacenterId | null;
  /** The configuration in effect: at a voter the latest in its log, committed or not; at a learner the applied one. */
  readonly configuration: Configuration;
  readonly configurationIndex: LogIndex;
  /** Where each epoch of the log began. */
  readonly lineage: Lineage;
  /** The region whose datacenters vote. */
  readonly primaryRegion: Region;
  /** The first entry still in the log, and the log's size in bytes. */
  readonly firstIndex: LogIndex;
  readonly logBytes: number;
  /** The leader's region lease; null at other replicas, or if no lease is needed. */
  readonly lease: { readonly held: boolean; readonly expiresInMs: number } | null;
  /** Set once divergence is detected: the replica serves nothing. */
  readonly diverged: Divergence | null;
  /** Null when it is caught up, or nearly so. */
  readonly catchUp: CatchUpStatus | null;
  /** A voter that lost its disk and is still recovering (recovery.ts of raft). */
  readonly isRecovering: boolean;
  /** Per other region that has reported to this voter; empty at a learner. */
  readonly rpoExposure: readonly RegionExposure[];
  /** Its disk is full: it writes nothing new and continues serving reads. Clears automatically once space is freed. */
  readonly isDiskFull: boolean;
  readonly openOperations: number;
  /** The maximum deliberate delay of eventual reads, in ms; null if the adversary is off. */
  readonly adversaryBoundMs: number | null;
}

/** The condition of a replica's stores. */
export interface StorageStatus {
  readonly usage: StateUsage;
  /** Since the process started. */
  readonly checkpointFailures: number;
  /** The last checkpoint failed. */
  readonly isCheckpointFailing: boolean;
  /** The leader time of the last applied entry. */
  readonly leaderTimeMs: WallMs;
}

export interface ReplicaView {
  readonly placement: Placement;
  readonly membership: Membership;
  readonly log: LogStore;
  /** Progress of the snapshot transfer in flight, or null. */
  readonly snapshot: SnapshotProgress | null;
  readonly role: VoterRole | LearnerRole;
  readonly applied: AppliedPosition;
  readonly commitTimes: CommitTimes;
  readonly completeAsOfMs: InstantMs | null;
  readonly rpo: RpoLedger;
  readonly now: InstantMs;
}

/** Derives the status from the log and the applied position. */
export function describeReplica(
  view: ReplicaView,
): Omit<ReplicaStatus, "stateDigest" | "lease" | "diverged" | "isDiskFull" | "openOperations" | "adversaryBoundMs"> {
  const { role, applied, commitTimes, membership, log, now } = view;
  return {
    datacenter: view.placement.datacenter,
    region: view.placement.region,
    role: role.kind === "voter" ? role.status.role : "learner",
    term: role.term,
    epoch: role.epoch,
    leader: role.leader,
    lastIndex: role.lastIndex,
    commitIndex: role.commitIndex,
    appliedIndex: applied.index,
    freshnessAgeMs: freshnessAgeMs(role, applied.index, commitTimes, now) ?? ageBoundMsOf(view),
    silenceMs: silenceMsOf(role, now),
    lagEntries: role.commitIndex - applied.index,
    lagBytes: bytesToApply(role, applied.index),
    shipSource: role.kind === "learner" ? role.source : null,
    configuration: role.kind === "voter" ? role.status.configuration : membership.configuration,
    configurationIndex: role.kind === "voter" ? role.status.configurationIndex : applied.index,
    lineage: membership.readableLineage,
    primaryRegion: membership.primaryRegion,
    firstIndex: log.firstIndex,
    logBytes: log.sizeBytes,
    catchUp: catchUpOf(view),
    rpoExposure: role.kind === "voter" ? view.rpo.exposures(role.commitIndex, now) : [],
    isRecovering:
      role.kind === "voter" ? role.status.isRecovering : isVoter(membership.configuration, view.placement.datacenter),
  };
}

/** A replica that is behind has not received the commit time of the next entry. That is no earlier than the last one's. */
function ageBoundMsOf({ role, applied, completeAsOfMs, now }: ReplicaView): number | null {
  return applied.index < role.commitIndex && completeAsOfMs !== null ? Math.max(0, now - completeAsOfMs) : null;
}

function silenceMsOf(role: ReplicaView["role"], now: InstantMs): number | null {
  const asOfMs = role.asOfMs(now);
  return Number.isNaN(asOfMs) ? null : Math.max(0, now - asOfMs);
}

function catchUpOf({ snapshot, role, applied }: ReplicaView): CatchUpStatus | null {
  if (snapshot !== null) {
    return { kind: "snapshot", rows: snapshot.rows, rowsTotal: snapshot.rowsTotal };
  }
  const behindEntries = role.commitIndex - applied.index;
  return behindEntries > CATCH_UP_SHOWN_ENTRIES_MIN ? { kind: "log", behindEntries } : null;
}

function bytesToApply(role: VoterRole | LearnerRole, appliedIndex: LogIndex): number {
  if (role.shippableIndex <= appliedIndex) {
    return 0;
  }
  const entries = role.entries(createLogIndex(appliedIndex + 1), role.shippableIndex, APPLY_BATCH_BYTES_MAX);
  return entries.reduce((sum, entry) => sum + entry.frame.length, 0);
}

/**
 * The readiness that a node reports to a client's ping. A replica with state serves eventual reads even without a
 * leader.
 */
export function isReadyForClients({ leader, appliedIndex }: ReplicaStatus): boolean {
  return leader !== null || appliedIndex > 0;
}
