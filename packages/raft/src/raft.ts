// Consensus for the voters of the primary region, without I/O: messages, time and finished writes go in, effects come out.
//
// The driver tells what happened (step, tick, propose, readIndex, persisted), then takes a Ready, sends its messages, writes its
// persist request, and says so when that is durable. Time and randomness are arguments, so a seed and a schedule fix a run.
import type { DatacenterId, InstantMs, LogIndex, Term, WallMs } from "@kvorum/base";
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
  /** Answered by a confirmed or abandoned read of this sequence in a later Ready; several calls may share one. */
  | { readonly ok: true; readonly readSequence: number }
  | { readonly ok: false; readonly reason: "not_leader"; readonly leader: DatacenterId | null };

/** `change_in_flight`: a change of the configuration or another transfer has not ended. */
export type Transfer =
  | { readonly ok: true }
  | { readonly ok: false; readonly reason: "not_leader" | "not_voter" | "change_in_flight" };

/** One voter. Synchronous; every call returns at once, and its effects wait in the next Ready. */
export interface Raft {
  /** A snapshot, as of now. */
  readonly status: RaftStatus;
  /** Cheap accessors for status fields that are read on every loop iteration. */
  readonly role: RaftStatus["role"];
  readonly term: RaftStatus["term"];
  readonly leader: RaftStatus["leader"];
  /** When `tick` must be called next, at the latest. */
  readonly wakeAtMs: InstantMs;
  /** Time has passed. Harmless at any time. */
  tick(now: InstantMs): void;
  /** Handles a message. Delayed, lost and duplicate messages are harmless. */
  step(message: RaftMessage, now: InstantMs): void;
  /** Reports that part of a message from the leader has arrived, so the leader is alive. Safe to call at any time. */
  hearLeader(now: InstantMs): void;
  /** An idle leader sends fewer heartbeats; election timeouts do not change. No effect in other roles. */
  setIdle(isIdle: boolean): void;
  /** Of the last entry. */
  readonly leaderTimeMs: WallMs;
  /**
   * Appends one `commands` entry with this payload at the leader. Only such an entry can set leader time back.
   * The entry is committed if `status.commitIndex` reaches its index while the entry there still has its term.
   */
  propose(payload: Uint8Array, leaderTimeMs: WallMs, now: InstantMs): Proposal;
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
   * Asks for a linearizable read point. Several calls between two takeReady share one heartbeat round (thesis §6.4); with a
   * lease in force (options.ts) it is there at the next takeReady, without a round.
   */
  readIndex(now: InstantMs): ReadTicket;
  /** The persist request of this sequence is durable. */
  persisted(sequence: number, now: InstantMs): void;
  /**
   * Whether a state at `base` would bring this log forward. Ask right before the log store is reset to `base`: a log that has
   * caught up meanwhile must keep what it has acknowledged. False while a persist request is outstanding.
   */
  acceptsSnapshot(base: LogBase): boolean;
  /**
   * State and log store now start at `base`, with `configuration` in force there. From acceptsSnapshot to this call nothing else
   * may be called. The leader learns of it.
   * @throws KvorumError invariant_broken — acceptsSnapshot would say no
   */
  snapshotInstalled(base: LogBase, configuration: Configuration, now: InstantMs): void;
  /** Whether takeReady has something to do. */
  hasReady(): boolean;
  /** The effects so far. May turn out empty: what was due can be held back by flow control. */
  takeReady(): Ready;
  /** How many voters, of both halves of a joint configuration, hold `index` durably, as far as this leader knows; elsewhere only this voter is counted. */
  durableVoters(index: LogIndex): number;
  /**
   * Entries from..to inclusive from memory or the log, at least one if `from` is present, at most about bytesMax; for apply
   * and shipping. May end before `to`: ask again from the next index.
   */
  entries(from: LogIndex, to: LogIndex, bytesMax: number): readonly Entry[];
  /** @throws KvorumError invariant_broken — always a bug; for simulators, after every step */
  assertInvariants(): void;
}
