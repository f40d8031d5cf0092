// The state that all roles share: identity, term and vote, log, and pending effects.
import {
  addMs,
  createInstantMs,
  type DatacenterId,
  type Epoch,
  type InstantMs,
  type LogIndex,
  type Prng,
  type Term,
} from "@kvorum/base";
import { type Configuration, isVoter, votersOf } from "./configuration.ts";
import type { ConfigurationAt, ConfigurationHistory } from "./configuration-history.ts";
import type { Entry } from "./entry.ts";
import { HeartbeatRounds } from "./heartbeat-rounds.ts";
import { FIRST_ELECTION_TIMEOUT_SHARE } from "./limits.ts";
import type { RaftMessage, RecoveryResponse } from "./message.ts";
import type { RaftOptions, RaftTiming, ReadConfirmation } from "./options.ts";
import { Outbox } from "./outbox.ts";
import { Persistence } from "./persistence.ts";
import type { LogEnd, RaftLog } from "./raft-log.ts";
import type { HardState } from "./ready.ts";
import type { Role } from "./role.ts";

export interface Asking {
  readonly phase: "asking";
  /** The configuration whose voters must respond. */
  configurationAt: ConfigurationAt;
  /** The leader whose heartbeat has shown the loss. */
  readonly leader: DatacenterId | null;
  readonly answers: Map<DatacenterId, RecoveryResponse>;
  /** When to retry the voters that have not responded. */
  askAtMs: InstantMs;
}

export interface CatchingUp {
  readonly phase: "catching_up";
  /** The highest term in the responses. */
  readonly term: Term;
  /**
   * The responders that lead `term`, or may still come to. If one of them does, it has discarded or never received this
   * voter's earlier acknowledgements, so its commits do not rely on the lost disk.
   */
  readonly leadersOfTerm: ReadonlySet<DatacenterId>;
  /** The commit index that this voter must reach before it has caught up: the greatest in the responses. */
  readonly commitIndexMin: LogIndex;
  /** The log that a candidate must at least have to get this voter's vote: the most up-to-date among the responders. */
  readonly logEndMin: LogEnd;
}

/** The progress of recovery.ts. */
export type Recovery = Asking | CatchingUp;

export interface RaftStateFields {
  readonly id: DatacenterId;
  readonly configurations: ConfigurationHistory;
  readonly timing: RaftTiming;
  readonly readConfirmation: ReadConfirmation;
  readonly epoch: Epoch;
  readonly firstPayload?: Uint8Array | undefined;
  readonly mayLead: RaftOptions["mayLead"];
  readonly random: Prng;
  readonly log: RaftLog;
  readonly hardState: HardState;
  readonly now: InstantMs;
}

/** Mutable; owned by one Raft. Only the role modules modify it. */
export class RaftState {
  readonly id: DatacenterId;
  readonly configurations: ConfigurationHistory;
  readonly timing: RaftTiming;
  readonly readConfirmation: ReadConfirmation;
  readonly epoch: Epoch;
  readonly log: RaftLog;
  readonly firstPayload: Uint8Array | undefined;
  readonly mayLead: RaftOptions["mayLead"];
  readonly persistence: Persistence;
  readonly outbox = new Outbox();
  readonly rounds = new HeartbeatRounds();
  /** The latest time supplied by the driver. */
  now: InstantMs;
  role: Role;
  /** Undefined unless this voter is recovering from data loss. */
  recovery: Recovery | undefined;
  /** Shutting down: it votes and accepts entries, but neither campaigns nor accepts a leadership transfer. */
  isLeaving = false;
  /** When a message from a leader of any term last arrived; no vote is granted soon after (thesis §4.2.3). */
  leaderHeardAtMs: InstantMs;
  readonly #random: Prng;

  constructor(fields: RaftStateFields) {
    this.id = fields.id;
    this.configurations = fields.configurations;
    this.timing = fields.timing;
    this.readConfirmation = fields.readConfirmation;
    this.epoch = fields.epoch;
    this.firstPayload = fields.firstPayload;
    this.mayLead = fields.mayLead;
    this.log = fields.log;
    this.persistence = new Persistence(fields.hardState, fields.log);
    this.now = fields.now;
    this.#random = fields.random;
    // This voter may have extended a leader's lease just before the crash.
    const isLeasePossible = fields.readConfirmation.kind === "lease" && this.term > 0;
    this.leaderHeardAtMs = isLeasePossible ? this.now : createInstantMs(Number.NEGATIVE_INFINITY);
    // A single voter need not wait.
    const isAlone = this.isVoter && votersOf(this.configuration).length === 1;
    this.role = { role: "follower", leader: null, electionAtMs: isAlone ? this.now : this.drawElectionAtMs() };
  }

  /** The configuration in effect here, committed or not. */
  get configuration(): Configuration {
    return this.configurationAt.configuration;
  }

  get configurationAt(): ConfigurationAt {
    return this.configurations.latest;
  }

  /** Whether the driver forbids this voter to lead. */
  get isVetoed(): boolean {
    return this.mayLead?.(this.id, this.log) === false;
  }

  get isVoter(): boolean {
    return isVoter(this.configuration, this.id);
  }

  get term(): Term {
    return this.persistence.term;
  }

  /** The leader of this term, if known. */
  get leader(): DatacenterId | null {
    if (this.role.role === "leader") {
      return this.id;
    }
    return this.role.role === "follower" ? this.role.leader : null;
  }

  /** A new random election deadline (Raft §5.2). Shorter before the first term, when there can be no leader. */
  drawElectionAtMs(): InstantMs {
    const share = this.term === 0 ? FIRST_ELECTION_TIMEOUT_SHARE : 1;
    return addMs(this.now, this.timing.electionTimeoutMs * share * (1 + this.#random.float()));
  }

  /** Appends entries to the log; a configuration among them takes effect immediately (Raft §6). */
  append(entries: readonly Entry[]): void {
    this.log.append(entries);
    this.configurations.append(entries, this.log.commitIndex);
  }

  send(message: RaftMessage): void {
    this.outbox.send(message);
  }

  /** Sends a message that promises something, once the term, the vote and the log up to `index` are durable. */
  sendDurably(message: RaftMessage, index: LogIndex): void {
    if (this.persistence.isDurable(index)) {
      this.outbox.send(message);
    } else {
      this.persistence.defer(message);
    }
  }
}
