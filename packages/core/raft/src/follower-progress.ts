// The leader's view of one follower: how far its log matches, what to send next, and how much is in flight.
//
// `probe`: the logs are not known to match; one append is in flight at a time, until it or a heartbeat gets a response.
// `replicate`: they match up to `matchIndex`; appends are pipelined, within a window in bytes.
// `snapshot`: its next entry was compacted; it was sent a snapshot notice, and nothing is sent until it has a snapshot.
import { assert, createInstantMs, createLogIndex, type InstantMs, type LogIndex } from "@kvorum/base";
import { INFLIGHT_APPENDS_MAX, INFLIGHT_BYTES_MAX } from "./limits.ts";
import type { Progress } from "./status.ts";

interface SentAppend {
  readonly lastIndex: LogIndex;
  readonly bytes: number;
}

/** Mutable; owned by the leader. Invariant: 0 ≤ matchIndex < nextIndex. */
export class FollowerProgress {
  #state: Progress["state"] = "probe";
  #matchIndex: LogIndex = createLogIndex(0);
  #nextIndex: LogIndex;
  #isProbeOut = false;
  /** Sent in `replicate` and not acknowledged, in order. Invariant: not empty iff nextIndex > matchIndex + 1. */
  #inflight: SentAppend[] = [];
  #inflightBytes = 0;
  /** In `snapshot`: the index that the follower must reach before appends resume. */
  #snapshotIndex: LogIndex = createLogIndex(0);
  /** When to probe a follower that has not responded to what was sent. */
  #stallAtMs: InstantMs = createInstantMs(Number.POSITIVE_INFINITY);
  #sentCommitIndex: LogIndex = createLogIndex(0);
  /** The earliest time for the next commit-index-only message. */
  noticeAtMs: InstantMs = createInstantMs(Number.NEGATIVE_INFINITY);
  /**
   * The follower's acknowledgements count only once it has responded to this heartbeat round, and nothing is sent until
   * then; 0 if they count. Set when it lost its disk or was removed, since earlier acknowledgements may still be in
   * flight.
   */
  #countsFromRound: number;
  /** When the follower's last message of this term arrived. */
  heardAtMs: InstantMs;
  /** Whether it last reported that it is shutting down. */
  isLeaving = false;
  /** No client reads from it, so it may get entries late while the quorum does not need it (replication.ts). */
  acceptsBatches = false;
  /** Until when such entries are collected for the next batch. */
  batchAtMs: InstantMs = createInstantMs(Number.NEGATIVE_INFINITY);

  /** A new leader assumes that every follower is alive as of `now`, with a log as long as its own. */
  constructor(nextIndex: LogIndex, now: InstantMs, { countsFromRound = 0 } = {}) {
    this.#nextIndex = nextIndex;
    this.#countsFromRound = countsFromRound;
    this.heardAtMs = now;
  }

  get state(): Progress["state"] {
    return this.#state;
  }

  get matchIndex(): LogIndex {
    return this.#matchIndex;
  }

  get nextIndex(): LogIndex {
    return this.#nextIndex;
  }

  /** Whether the follower's acknowledgements refer to its current disk. */
  get isCounted(): boolean {
    return this.#countsFromRound === 0;
  }

  /** Records the follower's response to a heartbeat of this round. */
  echoed(round: number): void {
    if (round >= this.#countsFromRound) {
      this.#countsFromRound = 0;
    }
  }

  /** Bytes of entries that may be sent now; 0 while waiting for a response. */
  get windowBytes(): number {
    if (!this.isCounted) {
      return 0;
    }
    if (this.#state === "probe") {
      return this.#isProbeOut ? 0 : INFLIGHT_BYTES_MAX;
    }
    const isOpen = this.#state === "replicate" && this.#inflight.length < INFLIGHT_APPENDS_MAX;
    return isOpen ? Math.max(0, INFLIGHT_BYTES_MAX - this.#inflightBytes) : 0;
  }

  /** The commit index carried by the messages sent so far, which may still be lost. */
  get sentCommitIndex(): LogIndex {
    return this.#sentCommitIndex;
  }

  /** A message in flight carries `commitIndex` to a log that will end at `lastIndex`. */
  recordSentCommit(commitIndex: LogIndex, lastIndex: LogIndex): void {
    this.#sentCommitIndex = createLogIndex(Math.max(this.#sentCommitIndex, Math.min(commitIndex, lastIndex)));
  }

  /** Records an in-flight append up to `lastIndex`. `stallAtMs`: when to probe if no response arrives. */
  sent(lastIndex: LogIndex, bytes: number, stallAtMs: InstantMs): void {
    if (this.#state === "probe") {
      this.#isProbeOut = true;
      this.#stallAtMs = stallAtMs;
      return;
    }
    if (this.#inflight.length === 0) {
      this.#stallAtMs = stallAtMs;
    }
    this.#inflight.push({ lastIndex, bytes });
    this.#inflightBytes += bytes;
    this.#nextIndex = createLogIndex(lastIndex + 1);
  }

  /**
   * The follower has the log durably up to `matchIndex`.
   * @returns whether `matchIndex` advanced
   */
  acknowledged(matchIndex: LogIndex, stallAtMs: InstantMs): boolean {
    const hasChanges = matchIndex > this.#matchIndex;
    this.#matchIndex = createLogIndex(Math.max(this.#matchIndex, matchIndex));
    if (this.#state === "probe" || (this.#state === "snapshot" && this.#matchIndex >= this.#snapshotIndex)) {
      this.#enterReplicate();
    }
    if (hasChanges) {
      this.#releaseInflight();
      this.#nextIndex = createLogIndex(Math.max(this.#nextIndex, this.#matchIndex + 1));
      this.#stallAtMs = stallAtMs;
    }
    return hasChanges;
  }

  /**
   * The follower has no entry that matches the one at `rejectedIndex`; the logs may agree at `agreementIndex`. A stale
   * rejection, superseded by another response, is ignored.
   */
  rejected(rejectedIndex: LogIndex, agreementIndex: LogIndex): void {
    const isStale = this.#state === "probe" ? rejectedIndex !== this.#nextIndex - 1 : rejectedIndex <= this.#matchIndex;
    if (!isStale && this.#state !== "snapshot") {
      const nextIndex = Math.min(rejectedIndex, agreementIndex + 1);
      this.#enterProbe(createLogIndex(Math.max(nextIndex, this.#matchIndex + 1)));
    }
  }

  /**
   * The follower's next entry is compacted (the log starts after `baseIndex`), and it is notified. `stallAtMs`: when to
   * resend.
   */
  awaitSnapshot(baseIndex: LogIndex, stallAtMs: InstantMs): void {
    this.#enterProbe(this.#nextIndex);
    this.#state = "snapshot";
    this.#snapshotIndex = baseIndex;
    this.#stallAtMs = stallAtMs;
  }

  /**
   * Whether an append or a notice has timed out at a follower that still responds to heartbeats. A probe may then be
   * resent. True at most once per `nextStallAtMs`.
   */
  takeStall(now: InstantMs, nextStallAtMs: InstantMs): boolean {
    if (!this.#isWaiting() || now < this.#stallAtMs) {
      return false;
    }
    this.#stallAtMs = nextStallAtMs;
    this.#isProbeOut = false;
    return true;
  }

  /** @param activeSinceMs the follower counts as active if a message from it arrived after this instant */
  snapshot(activeSinceMs: InstantMs): Progress {
    return {
      state: this.#state,
      matchIndex: this.#matchIndex,
      nextIndex: this.#nextIndex,
      inflightBytes: this.#inflightBytes,
      recentlyActive: this.heardAtMs > activeSinceMs,
      isLeaving: this.isLeaving,
    };
  }

  assertInvariants(): void {
    assert(this.#matchIndex < this.#nextIndex, `match ${this.#matchIndex} < next ${this.#nextIndex}`);
    const isAhead = this.#nextIndex > this.#matchIndex + 1;
    const isInflight = this.#inflight.length > 0;
    assert(this.#state !== "replicate" || isAhead === isInflight, `in flight ${isInflight} iff sent ahead ${isAhead}`);
    const bytes = this.#inflight.reduce((sum, append) => sum + append.bytes, 0);
    assert(bytes === this.#inflightBytes, `${this.#inflightBytes} bytes in flight, counted ${bytes}`);
  }

  #isWaiting(): boolean {
    switch (this.#state) {
      case "probe":
        return this.#isProbeOut;
      case "replicate":
        return this.#inflight.length > 0;
      case "snapshot":
        return true;
    }
  }

  #enterReplicate(): void {
    this.#state = "replicate";
    this.#nextIndex = createLogIndex(this.#matchIndex + 1);
    this.#isProbeOut = false;
  }

  #enterProbe(nextIndex: LogIndex): void {
    this.#state = "probe";
    this.#nextIndex = nextIndex;
    this.#isProbeOut = false;
    this.#inflight = [];
    this.#inflightBytes = 0;
  }

  #releaseInflight(): void {
    let first = this.#inflight[0];
    while (first !== undefined && first.lastIndex <= this.#matchIndex) {
      this.#inflight.shift();
      this.#inflightBytes -= first.bytes;
      first = this.#inflight[0];
    }
  }
}
