// Raft messages between voters. Plain data: the transport encodes them, and the simulator passes them on unchanged.
import type { DatacenterId, LogIndex, Term } from "@kvorum/base";
import type { Configuration } from "./configuration.ts";
import type { Entry } from "./entry.ts";
import type { RaftStatus } from "./status.ts";

interface Addressed {
  readonly from: DatacenterId;
  readonly to: DatacenterId;
  /** The sender's term. For a pre-vote request and its grant, the term of the proposed election (thesis §9.6). */
  readonly term: Term;
}

/** Requests a vote (Raft §5.2, §5.4.1). With `preVote`, the receiver's state does not change (thesis §9.6). */
export interface VoteRequest extends Addressed {
  readonly kind: "vote_request";
  readonly preVote: boolean;
  /** The leader itself requested this election (thesis §3.10), so a voter takes part even if it has a live leader. */
  readonly isTransfer: boolean;
  readonly lastIndex: LogIndex;
  readonly lastTerm: Term;
}

export interface VoteResponse extends Addressed {
  readonly kind: "vote_response";
  readonly preVote: boolean;
  readonly granted: boolean;
}

/** Replicates entries after (prevIndex, prevTerm) (Raft §5.3). Empty `entries` probes a follower's log. */
export interface Append extends Addressed {
  readonly kind: "append";
  readonly prevIndex: LogIndex;
  readonly prevTerm: Term;
  readonly entries: readonly Entry[];
  readonly commitIndex: LogIndex;
}

/** Sent only after the entries it acknowledges are flushed at the follower. */
export type AppendResponse = Addressed & { readonly kind: "append_response" } & (
    | { readonly ok: true; readonly matchIndex: LogIndex }
    | {
        readonly ok: false;
        /** The prevIndex that did not match. */
        readonly rejectedIndex: LogIndex;
        /**
         * The follower's guess of the greatest index where both logs may agree, and its term there (fast backtracking).
         */
        readonly hintIndex: LogIndex;
        readonly hintTerm: Term;
      }
  );

/** The round of a heartbeat that only announces the commit index. It confirms nothing, so it gets no response. */
export const COMMIT_NOTICE_ROUND = 0;

/** Maintains and confirms leadership: the follower echoes `round` (thesis §6.4). */
export interface Heartbeat extends Addressed {
  readonly kind: "heartbeat";
  /** Never above what the follower is known to match. */
  readonly commitIndex: LogIndex;
  readonly round: number;
}

export interface HeartbeatResponse extends Addressed {
  readonly kind: "heartbeat_response";
  readonly round: number;
  /**
   * The sender is shutting down and declines leadership. Also sent unsolicited, with round 0, and in response to
   * timeout_now.
   */
  readonly isLeaving: boolean;
}

/**
 * The leader's log starts after `index`, of term `indexTerm`, so it no longer has the entries that the follower needs
 * next.
 */
export interface SnapshotNotice extends Addressed {
  readonly kind: "snapshot_notice";
  readonly index: LogIndex;
  readonly indexTerm: Term;
}

/** Leadership transfer: campaign at once (thesis §3.10). */
export interface TimeoutNow extends Addressed {
  readonly kind: "timeout_now";
}

/** Sent by a voter that lost its disk, to learn what it may have promised (recovery.ts). */
export interface RecoveryRequest extends Addressed {
  readonly kind: "recovery_request";
}

/** Sent once term and vote are durable. */
export interface RecoveryResponse extends Addressed {
  readonly kind: "recovery_response";
  /** As far as the sender knows, it has never taken part in an election. */
  readonly isBlank: boolean;
  /** The sender knows of a committed entry of its epoch. */
  readonly hasEpochCommit: boolean;
  /**
   * The sender is the leader, made the requester a voter in its own term, and has received nothing from it as a voter,
   * so the requester has nothing to recover.
   */
  readonly isNewVoter: boolean;
  /** The end of the sender's durable log. */
  readonly lastIndex: LogIndex;
  readonly lastTerm: Term;
  /** If the sender is the leader, it has discarded the requester's acknowledgements. */
  readonly role: RaftStatus["role"];
  readonly commitIndex: LogIndex;
  /** The sender's current configuration, and the index at which it took effect. */
  readonly configuration: Configuration;
  readonly configurationIndex: LogIndex;
}

export type RaftMessage =
  | VoteRequest
  | VoteResponse
  | Append
  | AppendResponse
  | Heartbeat
  | HeartbeatResponse
  | SnapshotNotice
  | TimeoutNow
  | RecoveryRequest
  | RecoveryResponse;
