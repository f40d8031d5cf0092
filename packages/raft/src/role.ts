// The roles of a voter, each with the state that exists only in it (Raft §5.1, pre-vote: thesis §9.6).
import type { DatacenterId, InstantMs, LogIndex } from "@kvorum/base";
import type { FollowerProgress } from "./follower-progress.ts";

export interface FollowerRole {
  readonly role: "follower";
  /** Null until this term's leader has been heard from. */
  leader: DatacenterId | null;
  /** When it campaigns unless a leader is heard. */
  electionAtMs: InstantMs;
}

/** A `pre_candidate` asks whether it could win, without entering the term; a `candidate` has entered it and voted for itself. */
export interface CandidateRole {
  readonly role: "candidate" | "pre_candidate";
  readonly votes: Map<DatacenterId, boolean>;
  /** When the election times out and it campaigns again. */
  readonly electionAtMs: InstantMs;
}

/** A leadership transfer in flight. */
export interface LeadershipTransfer {
  readonly to: DatacenterId;
  readonly giveUpAtMs: InstantMs;
}

export interface LeaderRole {
  readonly role: "leader";
  /** One per follower: the other voters, and those in `departing`. */
  readonly progress: Map<DatacenterId, FollowerProgress>;
  /** Removed voters that have yet to learn that their removal is committed. */
  readonly departing: Set<DatacenterId>;
  /** Removed in this term and not added again, whether or not they are still in `departing`. */
  readonly removed: Set<DatacenterId>;
  /** Voters when the term began: any other is one by an entry of this leader. */
  readonly votersBefore: ReadonlySet<DatacenterId>;
  /** Voters that have sent a recovery request. */
  readonly askers: Set<DatacenterId>;
  /** The no-op that opened the term: only it and later entries commit by counting (Raft §5.4.2). */
  readonly termStartIndex: LogIndex;
  heartbeatAtMs: InstantMs;
  /** When the next check-quorum is due. */
  quorumCheckAtMs: InstantMs;
  transfer: LeadershipTransfer | null;
  /** A voter was told to campaign: from then on the term may end at any time, and no lease can be had in it. */
  isTakeoverInvited: boolean;
  /** Something may have to be sent to followers at the next takeReady. */
  isSendDue: boolean;
  /** Heartbeats are sent at the idle rate. */
  isIdle: boolean;
}

export type Role = FollowerRole | CandidateRole | LeaderRole;
