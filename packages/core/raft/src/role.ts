// The roles of a voter, each with the state that exists only in it (Raft §5.1, pre-vote: thesis §9.6).
import type { DatacenterId, InstantMs, LogIndex } from "@kvorum/base";
import type { FollowerProgress } from "./follower-progress.ts";

export interface FollowerRole {
  readonly role: "follower";
  /** Null until a message from this term's leader arrives. */
  leader: DatacenterId | null;
  /** The election deadline, which a message from the leader resets. */
  electionAtMs: InstantMs;
}

/** A `pre_candidate` asks whether it could win, without entering the term; a `candidate` has entered it and voted for itself. */
export interface CandidateRole {
  readonly role: "candidate" | "pre_candidate";
  readonly votes: Map<DatacenterId, boolean>;
  readonly beganAtMs: InstantMs;
  /** When the election times out and it campaigns again. */
  electionAtMs: InstantMs;
  /** A pre-candidate's election of the current term, which timed out. Late votes can still win it. */
  readonly timedOut: CandidateRole | null;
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
  /** The voters at the start of the term; any other voter was added by this leader. */
  readonly votersBefore: ReadonlySet<DatacenterId>;
  /** Voters that have sent a recovery request. */
  readonly askers: Set<DatacenterId>;
  /** The no-op that opened the term: only it and later entries commit by counting (Raft §5.4.2). */
  readonly termStartIndex: LogIndex;
  heartbeatAtMs: InstantMs;
  /** When the next check-quorum is due. */
  quorumCheckAtMs: InstantMs;
  transfer: LeadershipTransfer | null;
  /** timeout_now was sent: the term may end at any time, so the lease is void for the rest of it. */
  isTakeoverInvited: boolean;
  /** The next takeReady may have messages to send to followers. */
  isSendDue: boolean;
  /** Heartbeats are sent at the idle rate. */
  isIdle: boolean;
}

export type Role = FollowerRole | CandidateRole | LeaderRole;
