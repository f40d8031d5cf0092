// Heartbeat rounds: every round has a number, which followers echo. A round that a majority has echoed proves that
// this node was still the leader when it was sent, and so confirms the reads requested before it (ReadIndex, thesis
// §6.4).
//
// Rounds and read sequences increase over the life of the process and are never reused, even across terms. Reads that
// arrive together share a round. No read joins a round that has been sent: an echo that predates the read may
// already be in flight.
//
// A round is a broadcast, or thrifty: sent only to a majority, which thrifty-selection.ts chooses.
import { addMs, assert, broken, createInstantMs, type DatacenterId, type InstantMs, type LogIndex } from "@kvorum/base";
import type { Configuration } from "./configuration.ts";
import { READ_BROADCAST_INTERVAL_MS, READ_ROUNDS_IN_FLIGHT_MAX, ROUNDS_UNCONFIRMED_MAX } from "./limits.ts";
import { majorityValue } from "./quorum.ts";
import type { ConfirmedRead } from "./ready.ts";
import { ThriftySelection } from "./thrifty-selection.ts";

interface SentRound {
  readonly round: number;
  readonly sentAtMs: InstantMs;
}

interface WaitingRead {
  readonly round: number;
  readonly read: ConfirmedRead;
}

const NEVER = createInstantMs(Number.NaN);

/** Mutable; owned by RaftState. Invariant: the rounds of `#sent` and of `#waiting` ascend and are at most `#round`. */
export class HeartbeatRounds {
  readonly thrifty = new ThriftySelection();
  #round = 0;
  #readSequence = 0;
  #isGathering = false;
  #waiting: WaitingRead[] = [];
  #sent: SentRound[] = [];
  #confirmedAtMs = NEVER;
  readonly #echoes = new Map<DatacenterId, number>();
  #isLatestThrifty = false;

  /** The latest round, which every heartbeat carries. */
  get round(): number {
    return this.#round;
  }

  /** When the newest round that a majority has echoed was sent; NaN until the first. */
  get confirmedAtMs(): InstantMs {
    return this.#confirmedAtMs;
  }

  /** Whether reads are waiting for a round, and the limit on rounds in flight allows another. */
  get isReadWaiting(): boolean {
    return this.#isGathering && this.#waiting.length < READ_ROUNDS_IN_FLIGHT_MAX;
  }

  /** When to give up on the recipients of unconfirmed thrifty rounds, and broadcast; infinite if there are none. */
  get broadcastDueAtMs(): number {
    const oldest = this.#sent[0];
    return oldest !== undefined && this.#isLatestThrifty
      ? addMs(oldest.sentAtMs, READ_BROADCAST_INTERVAL_MS)
      : Number.POSITIVE_INFINITY;
  }

  /** Adds a read to the next round. @returns its sequence */
  gather(): number {
    if (!this.#isGathering) {
      this.#isGathering = true;
      this.#readSequence++;
    }
    return this.#readSequence;
  }

  /** Allocates the sequence of a read that needs no round. Must not be called while reads are being gathered. */
  nextReadSequence(): number {
    assert(!this.#isGathering, "a read that needs no round cannot overtake those that wait");
    this.#readSequence++;
    return this.#readSequence;
  }

  /**
   * Starts the next round, just before it is sent. @param readIndex the index at which its reads are served; null
   * while no read can be served
   */
  start(now: InstantMs, readIndex: LogIndex | null, kind: "broadcast" | "thrifty"): void {
    this.#round++;
    this.#sent.push({ round: this.#round, sentAtMs: now });
    this.#isLatestThrifty = kind === "thrifty";
    this.thrifty.recordRound(this.#round, now);
    if (this.#sent.length > ROUNDS_UNCONFIRMED_MAX) {
      this.#sent.shift();
    }
    if (readIndex !== null && this.isReadWaiting) {
      this.#isGathering = false;
      this.#waiting.push({ round: this.#round, read: { readSequence: this.#readSequence, index: readIndex } });
    }
  }

  /**
   * Records an echo. The voter still followed this leader when it echoed `round`, and so also when the round was sent.
   */
  echo(from: DatacenterId, round: number): void {
    if (!(round <= this.#round)) {
      broken(`${from} echoed round ${round}, but the latest is ${this.#round}`);
    }
    const oldest = this.#sent[0];
    if (oldest !== undefined) {
      this.thrifty.recordEcho(from, round, oldest.round);
    }
    this.#echoes.set(from, Math.max(this.#echoes.get(from) ?? 0, round));
  }

  /** Returns the reads of the rounds that a majority, including this leader, has confirmed. Each is returned once. */
  takeConfirmed(configuration: Configuration, self: DatacenterId): readonly ConfirmedRead[] {
    const confirmed = majorityValue(configuration, (voter) =>
      voter === self ? this.#round : (this.#echoes.get(voter) ?? 0),
    );
    const sent = this.#sent.splice(0, countUpTo(this.#sent, confirmed));
    this.#confirmedAtMs = sent.at(-1)?.sentAtMs ?? this.#confirmedAtMs;
    return this.#waiting.splice(0, countUpTo(this.#waiting, confirmed)).map(({ read }) => read);
  }

  /** Called when leadership is lost. @returns the sequences of reads that will never be confirmed */
  abandon(): readonly number[] {
    const sequences = this.#waiting.map(({ read }) => read.readSequence);
    if (this.#isGathering) {
      sequences.push(this.#readSequence);
    }
    this.#isGathering = false;
    this.#waiting = [];
    this.#sent = [];
    this.#confirmedAtMs = NEVER;
    this.#echoes.clear();
    this.thrifty.expire();
    return sequences;
  }
}

function countUpTo(rounds: readonly { readonly round: number }[], confirmed: number): number {
  const pending = rounds.findIndex(({ round }) => round > confirmed);
  return pending === -1 ? rounds.length : pending;
}
