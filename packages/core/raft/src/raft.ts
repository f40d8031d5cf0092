// Consensus for the voters of the primary region, without I/O: the inputs are messages, time and completed writes, and
// the outputs are effects.
//
// The driver reports events (step, tick, propose, readIndex, persisted), then takes a Ready, sends its messages, writes
// its persist request, and reports when that is durable. Time and randomness are arguments, so a seed and a schedule
// determine a run.
import type { ByteSource, DatacenterId, InstantMs, LogIndex, Term, WallMs } from "@kvorum/base";
import type { Configuration, Membership } from "./configuration.ts";
import type { Entry } from "./entry.ts";
import type { RaftMessage } from "./message.ts";
import type { LogBase, Ready } from "./ready.ts";
import type { RaftStatus } from "./status.ts";

/**
 * `overloaded`: a majority lags too far behind (limits.ts); retry with backoff.
 * `change_in_flight`: a leadership transfer is in flight; for a membership change also if another is in flight, or this
 * leader has not yet committed an entry of its term.
 */
export type Proposal =
  | { readonly ok: true; readonly index: LogIndex; readonly term: Term }
  | {
      readonly ok: false;
      readonly reason: "not_leader" | "overloaded" | "change_in_flight";
      readonly leader: DatacenterId | null;
    };

export type ReadTicket =
  /** A later Ready reports this sequence as confirmed or abandoned; several calls may share a sequence. */
  | { readonly ok: true; readonly readSequence: number }
  | { readonly ok: false; readonly reason: "not_leader"; readonly leader: DatacenterId | null };

/** `change_in_flight`: a membership change or another transfer is in flight. */
export type Transfer =
  { readonly ok: true } | { readonly ok: false; readonly reason: "not_leader" | "not_voter" | "change_in_flight" };

/** One voter. Synchronous: every call returns immediately, and its effects are queued for the next Ready. */
export interface Raft {
  /** A snapshot of the current status. */
  readonly status: RaftStatus;
  /** Cheap accessors for status fields that are read on every loop iteration. */
  readonly role: RaftStatus["role"];
  readonly term: RaftStatus["term"];
  readonly leader: RaftStatus["leader"];
  readonly commitIndex: LogIndex;
  readonly lastIndex: LogIndex;
  readonly persistedIndex: LogIndex;
  readonly confirmedAtMs: InstantMs;
  readonly configuration: Configuration;
  /** At the leader, reports how much of the log each follower has on disk. */
  forEachMatch(visit: (follower: DatacenterId, matchIndex: LogIndex) => void): void;
  /** When `tick` must be called next, at the latest. */
  readonly wakeAtMs: InstantMs;
  /** Advances time. Safe to call at any time. */
  tick(now: InstantMs): void;
  /** Handles a message. Delayed, lost and duplicate messages are harmless. */
  step(message: RaftMessage, now: InstantMs): void;
  /** Reports that part of a message from the leader has arrived, so the leader is alive. Safe to call at any time. */
  hearLeader(now: InstantMs): void;
  /** An idle leader sends fewer heartbeats; election timeouts do not change. No effect in other roles. */
  setIdle(isIdle: boolean): void;
  /** Whether a follower may get entries in batches while the quorum does not need it. No effect except at the leader. */
  setBatching(follower: DatacenterId, acceptsBatches: boolean): void;
  /** The leader time of the last entry. */
  readonly leaderTimeMs: WallMs;
  /**
   * Appends one `commands` entry with this payload at the leader. Only such an entry can set leader time back.
   * The entry is committed if `status.commitIndex` reaches its index while the entry there still has its term.
   */
  propose(payload: ByteSource, leaderTimeMs: WallMs, now: InstantMs): Proposal;
  /** Like `propose`, for an entry without any effect. */
  proposeNoop(now: InstantMs): Proposal;
  /**
   * Starts a membership change at the leader, one at a time. It appends a joint configuration, and the final one once
   * that is committed; `index` is that of the first entry. Done when `status.configuration` is not joint and
   * `status.configurationIndex` is committed. A leader that is no longer a voter then steps down.
   * @throws KvorumError invariant_broken — an invalid configuration (no voter, too many, a duplicate, or one in both
   * lists)
   */
  changeConfiguration(next: Membership, leaderTimeMs: WallMs, now: InstantMs): Proposal;
  /**
   * Transfers leadership: catches the target up and, once the whole log is committed, tells it to campaign at once
   * (thesis §3.10). Proposals are rejected meanwhile. Aborted after an election timeout, or if the target is shutting
   * down, and proposals resume. Complete when another node leads.
   */
  transferLeadership(to: DatacenterId, now: InstantMs): Transfer;
  /**
   * Marks this voter as shutting down: it declines leadership, and its leader picks another transfer target. It still
   * votes and accepts entries. If it leads or is being elected, it continues, and should transfer leadership itself.
   */
  leave(now: InstantMs): void;
  /**
   * Requests a linearizable read index. Calls between two takeReady calls share one heartbeat round (thesis §6.4). With
   * a valid lease (options.ts), the next takeReady confirms the read without a round.
   */
  readIndex(now: InstantMs): ReadTicket;
  /** Reports that the persist request with this sequence is durable. */
  persisted(sequence: number, now: InstantMs): void;
  /**
   * Whether a snapshot at `base` is ahead of this log. Call just before the log store is reset to `base`: a log that
   * has caught up meanwhile must keep the entries that it has acknowledged. False while a persist request is
   * outstanding.
   */
  acceptsSnapshot(base: LogBase): boolean;
  /**
   * Reports that the state and the log store start at `base`, with `configuration` in effect there. No other method may
   * be called between acceptsSnapshot and this one. Notifies the leader.
   * @throws KvorumError invariant_broken — acceptsSnapshot would return false
   */
  snapshotInstalled(base: LogBase, configuration: Configuration, now: InstantMs): void;
  /** Whether takeReady has pending effects. */
  hasReady(): boolean;
  /** Returns the pending effects. May be empty, since flow control can hold back messages that are due. */
  takeReady(): Ready;
  /**
   * How many voters, in both halves of a joint configuration, this leader knows to hold `index` durably. In other
   * roles, only this voter is counted.
   */
  durableVoters(index: LogIndex): number;
  /**
   * Entries from..to inclusive from memory or the log, for apply and shipping: at least one if `from` is present, at
   * most about bytesMax. May end before `to`; the caller then continues from the next index.
   */
  entries(from: LogIndex, to: LogIndex, bytesMax: number): readonly Entry[];
  /** Frees the memory of entries that apply and every receiver already have. `findUnneededIndex` returns the last of them. */
  evictUnneeded(findUnneededIndex: () => number): void;
  /** @throws KvorumError invariant_broken — always a bug; for simulators, after every step */
  assertInvariants(): void;
}
