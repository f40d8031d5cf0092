// Tracks durable state, the write in flight, and the messages that wait for it.
//
// A message that makes a promise (a vote, an acknowledgement, a term) is sent only once everything it depends on is on
// disk. Changes made during a write are batched into the next one.
import {
  assert,
  broken,
  createLogIndex,
  type DatacenterId,
  LOG_INDEX_MAX,
  type LogIndex,
  type Term,
} from "@kvorum/base";
import type { RaftMessage } from "./message.ts";
import type { RaftLog } from "./raft-log.ts";
import type { HardState, PersistRequest } from "./ready.ts";

/** Mutable; owned by RaftState. Invariant: at most one request is outstanding. */
export class Persistence {
  readonly #log: RaftLog;
  #term: Term;
  #vote: DatacenterId | null;
  #isBlank: boolean;
  /**
   * This disk lost entries. Persisted as a commit index past the end of any log, so it survives a crash (recovery.ts).
   */
  #isLossMarked: boolean;
  /** The term and vote on disk; `#writing` has their values once the outstanding request is durable. */
  #durable: HardState;
  #writing: HardState | undefined;
  #sequence = 0;
  #deferred: RaftMessage[] = [];

  constructor(hardState: HardState, log: RaftLog) {
    this.#log = log;
    // A log received as a learner may have later terms than the last vote on disk. Its terms are durable too.
    const isBehind = hardState.term < log.lastTerm;
    this.#term = isBehind ? log.lastTerm : hardState.term;
    this.#vote = isBehind ? null : hardState.vote;
    this.#isBlank = hardState.term === 0;
    this.#isLossMarked = hardState.commitIndex > log.lastIndex;
    this.#durable = { term: this.#term, vote: this.#vote, commitIndex: hardState.commitIndex };
  }

  /** This voter has never entered a term or cast a vote, either on disk or since startup. */
  get isBlank(): boolean {
    return this.#isBlank;
  }

  get term(): Term {
    return this.#term;
  }

  get vote(): DatacenterId | null {
    return this.#vote;
  }

  /** Whether the current term, vote and data-loss marker would survive a crash now. */
  get isHardStateDurable(): boolean {
    const isLossMarked = this.#durable.commitIndex === LOG_INDEX_MAX;
    return (
      this.#durable.term === this.#term && this.#durable.vote === this.#vote && isLossMarked === this.#isLossMarked
    );
  }

  /** Whether a request is outstanding. */
  get isWriting(): boolean {
    return this.#writing !== undefined;
  }

  get hasRequest(): boolean {
    return this.#writing === undefined && this.#isDirty;
  }

  /**
   * Enters a later term, without a vote in it yet. Drops the deferred messages of the old term: the entries that they
   * acknowledge may be overwritten before they are ever written.
   */
  adoptTerm(term: Term): void {
    assert(term > this.#term, `term ${term} must follow term ${this.#term}`);
    this.#term = term;
    this.#vote = null;
    this.#isBlank = false;
    this.#deferred = [];
  }

  /** Votes once per term (Raft §5.2). */
  castVote(candidate: DatacenterId): void {
    assert(
      this.#vote === null || this.#vote === candidate,
      `the vote of term ${this.#term} went to ${this.#vote}, not ${candidate}`,
    );
    this.#vote = candidate;
    this.#isBlank = false;
  }

  /** Sets or clears the data-loss marker. */
  markLoss(isLost: boolean): void {
    this.#isLossMarked = isLost;
  }

  /** Called before the log is replaced, since deferred messages may acknowledge entries that it loses. */
  dropDeferred(): void {
    this.#deferred = [];
  }

  /** Whether a message that depends on the hard state and on the log up to `index` may be sent. */
  isDurable(index: LogIndex): boolean {
    return this.isHardStateDurable && index <= this.#log.persistedIndex;
  }

  /**
   * Defers a message until all pending changes are durable. Of consecutive acknowledgements or heartbeat responses to one
   * leader only the last is needed, so they do not accumulate while the disk is stalled.
   */
  defer(message: RaftMessage): void {
    const last = this.#deferred.at(-1);
    if (last !== undefined && last.to === message.to && supersedes(message, last)) {
      this.#deferred.pop();
    }
    this.#deferred.push(message);
  }

  /** The next write, or undefined while one is outstanding or nothing has changed. */
  takeRequest(): PersistRequest | undefined {
    if (!this.hasRequest) {
      return undefined;
    }
    const commitIndex = this.#isLossMarked ? createLogIndex(LOG_INDEX_MAX) : this.#log.commitIndex;
    const hardState = { term: this.#term, vote: this.#vote, commitIndex };
    const isUnchanged = this.isHardStateDurable && this.#durable.commitIndex === hardState.commitIndex;
    const messagesAfter = this.#deferred;
    this.#writing = hardState;
    this.#deferred = [];
    this.#sequence++;
    return {
      sequence: this.#sequence,
      hardState: isUnchanged ? undefined : hardState,
      entries: this.#log.startWrite(),
      messagesAfter,
    };
  }

  /**
   * Marks the outstanding request as durable.
   * @returns the deferred messages that can now be sent
   */
  acknowledge(sequence: number): readonly RaftMessage[] {
    if (this.#writing === undefined) {
      broken(`no write is outstanding, yet ${sequence} is said to be durable`);
    }
    if (sequence !== this.#sequence) {
      broken(`write ${this.#sequence} is outstanding, found ${sequence}`);
    }
    this.#durable = this.#writing;
    this.#writing = undefined;
    this.#log.endWrite();
    if (this.#isDirty) {
      return [];
    }
    const released = this.#deferred;
    this.#deferred = [];
    return released;
  }

  /** A commit index alone is not worth a flush; it is included in the next write. */
  get #isDirty(): boolean {
    return !this.isHardStateDurable || this.#log.persistedIndex < this.#log.lastIndex;
  }
}

function supersedes(later: RaftMessage, earlier: RaftMessage): boolean {
  if (later.kind === "heartbeat_response" && earlier.kind === "heartbeat_response") {
    return later.round >= earlier.round;
  }
  return isAcknowledgement(later) && isAcknowledgement(earlier);
}

function isAcknowledgement(message: RaftMessage): boolean {
  return message.kind === "append_response" && message.ok;
}
