// The startup options of a voter.
import type { DatacenterId, Epoch, InstantMs, LogIndex, Prng } from "@kvorum/base";
import type { Configuration } from "./configuration.ts";
import type { LogEnd } from "./raft-log.ts";
import type { HardState, LogReader } from "./ready.ts";

/**
 * Timing in ms. Relation asserted: heartbeatIntervalMs * 3 <= electionTimeoutMs. Actual timeouts are drawn from
 * [electionTimeoutMs, 2 * electionTimeoutMs).
 */
export interface RaftTiming {
  readonly heartbeatIntervalMs: number;
  readonly electionTimeoutMs: number;
}

/**
 * How a leader confirms its leadership before it serves a read.
 *
 * `read_index`: a heartbeat round confirms it; no assumption about clocks.
 *
 * `lease`: while a majority has responded within the election timeout, no other leader can have been elected, and no
 * round is needed. This is safe only if the voters' clock rates differ by at most `clockDriftShareMax` (0.01: one
 * percent) over an election timeout, including in a paused process: `now` must be read after the pause. Voters must not
 * vote while they have a live leader, even after a restart, so every voter needs this option. A leadership transfer
 * breaks this assumption, so the lease is void for the rest of a term in which timeout_now was sent.
 */
export type ReadConfirmation =
  { readonly kind: "read_index" } | { readonly kind: "lease"; readonly clockDriftShareMax: number };

export interface RaftOptions {
  /**
   * Need not be a voter: a node that is about to be added or was removed accepts entries and votes, but never
   * campaigns.
   */
  readonly id: DatacenterId;
  /**
   * The configuration in effect at `appliedIndex`; for an empty log, the cluster's initial one. Each voter is its own
   * datacenter, so a majority of voters is a majority of datacenters.
   */
  readonly configuration: Configuration;
  readonly timing: RaftTiming;
  readonly reads: ReadConfirmation;
  readonly epoch: Epoch;
  /** As read from disk. */
  readonly hardState: HardState;
  readonly log: LogReader;
  /** Highest index that the state machine is known to have applied (so: committed) at start. Not before the log's base. */
  readonly appliedIndex: LogIndex;
  /** `configuration`, encoded for the entry at index 1, in case this voter becomes the first leader. Default: that entry is a no-op. */
  readonly firstPayload?: Uint8Array | undefined;
  /**
   * Whether a voter whose log ends there may be the leader, by what the driver knows from outside the quorum. If not, this voter
   * does not vote for it, and does not become or remain the leader itself. Default: every voter may.
   */
  readonly mayLead?: ((voter: DatacenterId, log: LogEnd) => boolean) | undefined;
  readonly random: Prng;
  readonly now: InstantMs;
}
