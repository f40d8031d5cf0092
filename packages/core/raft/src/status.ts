// A voter's status snapshot, for the driver, metrics and the CLI.
import type { DatacenterId, InstantMs, LogIndex, Term } from "@kvorum/base";
import type { Configuration } from "./configuration.ts";

/** The leader's view of one follower. Invariant: 0 ≤ matchIndex < nextIndex. */
export interface Progress {
  /**
   * `probe`: one append at a time until the logs are known to match. `replicate`: appends are pipelined. `snapshot`:
   * the follower's next entry was compacted, and it was sent a snapshot notice.
   */
  readonly state: "probe" | "replicate" | "snapshot";
  /** The greatest index that is known to be durable on the follower and to match the leader's log. */
  readonly matchIndex: LogIndex;
  readonly nextIndex: LogIndex;
  /** Sent and not yet acknowledged. */
  readonly inflightBytes: number;
  /** A message from it arrived within the last election timeout. */
  readonly recentlyActive: boolean;
  /** The follower last reported that it is shutting down and declines leadership. */
  readonly isLeaving: boolean;
}

export interface RaftStatus {
  readonly role: "leader" | "follower" | "candidate" | "pre_candidate";
  readonly term: Term;
  /** The leader as known to this voter, or null. */
  readonly leader: DatacenterId | null;
  /**
   * Highest index known to be committed. It may be ahead of `persistedIndex`, since a majority need not include this
   * voter. Apply only up to the lower of the two, or the state on disk could get ahead of the log on disk.
   */
  readonly commitIndex: LogIndex;
  /** Last index in memory or on disk, and the last index that is durable here. */
  readonly lastIndex: LogIndex;
  readonly persistedIndex: LogIndex;
  /**
   * The configuration in effect here, committed or not, and the index of its entry (at startup or after a snapshot, an
   * index at which it was known to be in effect).
   */
  readonly configuration: Configuration;
  readonly configurationIndex: LogIndex;
  /**
   * When the leader sent the newest heartbeat round that a majority has echoed. It was still the leader then, and every
   * commit acknowledged by then is at or below commitIndex. NaN in other roles, and until an entry of its own term is
   * committed.
   */
  readonly confirmedAtMs: InstantMs;
  /** The voter lost data on disk, and is still recovering it (recovery.ts). */
  readonly isRecovering: boolean;
  /** The target of the leadership transfer in flight. */
  readonly transferTo: DatacenterId | null;
  /** One per follower, at the leader; empty in other roles. */
  readonly progress: ReadonlyMap<DatacenterId, Progress>;
}
