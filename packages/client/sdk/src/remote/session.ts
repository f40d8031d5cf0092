// One batched stream to a datacenter. Operations submitted in the same event loop iteration share a frame, and
// responses are matched by id.
//
// Batching adapts without a timer: a single operation is sent immediately, and a busier process has longer iterations
// and larger frames.
//
// Callers that each wait for an outcome before their next operation would form a single batch, which is at either the client
// or the node while the other is idle. So a frame with most of the outcomes in flight is delivered in two parts, and the
// operations that follow from the first part are sent before the second is delivered.
import { type DatacenterId, KvorumError, recreated } from "@kvorum/base";
import type { Operation, Outcome } from "@kvorum/kv";
import type { OutcomeItem, SessionStream } from "@kvorum/protocol";
import {
  LATE_MS,
  LIVENESS_TIMEOUT_MS,
  POLLS_MAX,
  SESSION_SILENT_MS,
  SESSION_STUCK_MS,
  TAKE_BLOCKED_MS_MAX,
} from "../limits.ts";
import type { ClientClock } from "./client-clock.ts";
import type { PendingOperation } from "./pending-operation.ts";
import type { RemoteDatacenter } from "./remote-datacenter.ts";

/** A frame's outcomes are split only into parts of at least this many: a batch costs the cluster as much as dozens of operations. */
const OUTCOMES_PER_PART_MIN = 64;
/** A frame is split if it answers more than this share of the operations in flight. Below it, the node has enough other work. */
const SPLIT_SHARE_MIN = 0.75;

export interface SessionEnd {
  /** Sent, or about to be, and without an answer. */
  readonly lost: readonly PendingOperation[];
  readonly error: KvorumError;
  /** The client ended the stream for a reason of its own, so the end says nothing about the node. */
  readonly reachable: boolean;
}

export interface SessionHandlers {
  onOutcome(pending: PendingOperation, outcome: Outcome): void;
  /** Called once, unless close() came first. */
  onEnd(end: SessionEnd): void;
}

/** The probe state of a silent stream's node: not probed, ping in flight, or ping answered. */
type Liveness =
  | { readonly status: "unknown" }
  | { readonly status: "asked" }
  | { readonly status: "answered"; readonly atMs: number };

export class Session {
  readonly datacenter: DatacenterId;
  readonly target: RemoteDatacenter;
  readonly #handlers: SessionHandlers;
  readonly #clock: ClientClock;
  readonly #blockedMs: () => number;
  readonly #stream: SessionStream;
  #unanswered = new Map<number, PendingOperation>();
  /** How many of those are not long polls, and so expect a prompt response. */
  #unansweredSoon = 0;
  #unsent: { readonly requestId: number; readonly operation: Operation }[] = [];
  /** Received and not yet delivered; held for at most the rest of the event loop iteration. */
  #secondPart: readonly OutcomeItem[] = [];
  #requestIdNext = 1;
  /** The most recently sent request that the node has served. A refusal does not count, because it skips the node's queue. */
  readonly #served = { requestId: 0, latencyMs: 0 };
  #ended = false;
  /** When the node was last heard from, or when the wait for it began. */
  #heardAtMs = 0;
  /** Operations have timed out since then, so the silence keeps counting while nothing is in flight. */
  #hasOverdueResponses = false;
  #liveness: Liveness = { status: "unknown" };
  #cancelledWatches = 0;
  /** Set once the stream must be replaced, because it has cancelled long polls. */
  #replaceByMs: number | undefined;

  constructor(options: {
    readonly target: RemoteDatacenter;
    readonly handlers: SessionHandlers;
    readonly clock: ClientClock;
    /** The total time for which this thread was blocked, which `clock` excludes. */
    readonly blockedMs: () => number;
  }) {
    this.datacenter = options.target.datacenter;
    this.target = options.target;
    this.#handlers = options.handlers;
    this.#clock = options.clock;
    this.#blockedMs = options.blockedMs;
    this.#stream = this.target.openSession({
      onOutcomes: (outcomes) => this.#receive(outcomes),
      wasBlockedSince: (requestId) =>
        this.#blockedMs() - (this.#unanswered.get(requestId)?.blockedMs ?? 0) > TAKE_BLOCKED_MS_MAX,
      onEnd: (error) => this.end(streamError(this.target.connection.address, error), { reachable: false }),
    });
  }

  /** Sends `operation` for `pending`, batched with the others of this event loop iteration. */
  send(pending: PendingOperation, operation: Operation): void {
    const wasAwaitingResponse =
      this.#hasOverdueResponses || (pending.poll ? this.#unanswered.size : this.#unansweredSoon) > 0;
    if (!wasAwaitingResponse) {
      this.#heardAtMs = this.#clock.nowMs();
      this.#liveness = { status: "unknown" };
    }
    pending.session = this;
    pending.blockedMs = pending.poll ? this.#blockedMs() : 0;
    pending.requestId = this.#requestIdNext++;
    this.#unanswered.set(pending.requestId, pending);
    this.#unansweredSoon += pending.poll ? 0 : 1;
    this.#unsent.push({ requestId: pending.requestId, operation });
    if (this.#unsent.length === 1) {
      this.#clock.callSoon(() => this.#flush());
    }
  }

  /** How long it took to serve a later request than `pending`; undefined if none was served. */
  findOvertakerLatencyMs({ requestId }: PendingOperation): number | undefined {
    return this.#served.requestId > requestId ? this.#served.latencyMs : undefined;
  }

  /** Abandons an operation that is `overdue` or cancelled. A late response is ignored. */
  forget(pending: PendingOperation, { overdue }: { readonly overdue: boolean }): void {
    this.#hasOverdueResponses ||= overdue;
    this.#drop(pending);
    // Only the end of the stream cancels a long poll at the node. A take would lease messages that no listener receives, and watches
    // would add up to the node's limit.
    if (pending.poll && !overdue && (pending.operation.kind === "queue" || ++this.#cancelledWatches >= POLLS_MAX)) {
      this.#replaceByMs ??= this.#clock.nowMs() + LATE_MS;
      void Promise.resolve().then(() => this.#replaceIfDue());
    }
  }

  /**
   * Call periodically. Pings the node if the session is silent with operations in flight. The session ends if the ping
   * fails, or if the node is alive but the stream has owed a response for too long.
   */
  checkLiveness(): void {
    this.#replaceIfDue();
    this.#unanswered = recreated(this.#unanswered);
    if (this.#ended || this.#unanswered.size === 0 || this.#liveness.status === "asked") {
      return;
    }
    const nowMs = this.#clock.nowMs();
    const silentMs = nowMs - this.#heardAtMs;
    const isAwaitingResponse = this.#hasOverdueResponses || this.#unansweredSoon > 0;
    if (isAwaitingResponse && this.#liveness.status === "answered" && silentMs >= SESSION_STUCK_MS) {
      const text = `the stream was silent for ${Math.round(silentMs)} ms although the node answers pings`;
      this.end(new KvorumError("unreachable", text), { reachable: false });
      return;
    }
    const quietMs = this.#liveness.status === "answered" ? nowMs - this.#liveness.atMs : silentMs;
    if (quietMs >= SESSION_SILENT_MS) {
      void this.#sendPing();
    }
  }

  /** Closes the stream, and hands the unanswered operations to `onEnd`. */
  end(error: KvorumError, { reachable }: { readonly reachable: boolean }): void {
    if (this.#ended) {
      return;
    }
    this.close();
    this.#deliverSecondPart();
    const lost = [...this.#unanswered.values()];
    for (const pending of lost) {
      this.#drop(pending);
    }
    this.#handlers.onEnd({ lost, error, reachable });
  }

  /** Closes the stream without calling the handlers. */
  close(): void {
    this.#ended = true;
    this.#stream.close();
  }

  /** Waits briefly for the operations in flight, which would otherwise be retried. */
  #replaceIfDue(): void {
    if (this.#replaceByMs !== undefined && (this.#unansweredSoon === 0 || this.#clock.nowMs() >= this.#replaceByMs)) {
      this.end(new KvorumError("closed", "the stream was replaced to cancel a long poll"), { reachable: true });
    }
  }

  /** A message on the stream in the meantime invalidates the ping's result. */
  async #sendPing(): Promise<void> {
    const asked: Liveness = { status: "asked" };
    this.#liveness = asked;
    const timeoutMs = Math.max(LIVENESS_TIMEOUT_MS, Math.ceil(2 * this.target.health.rttMs));
    const error = await this.target.ping(timeoutMs).then(() => null, KvorumError.from);
    if (this.#liveness !== asked) {
      return;
    }
    if (error === null) {
      this.#liveness = { status: "answered", atMs: this.#clock.nowMs() };
    } else {
      this.end(error, { reachable: false });
    }
  }

  #flush(): void {
    const items = this.#unsent;
    this.#unsent = [];
    if (!this.#ended && items.length > 0) {
      this.#stream.send(items);
    }
  }

  #receive(outcomes: readonly OutcomeItem[]): void {
    this.#heardAtMs = this.#clock.nowMs();
    this.#hasOverdueResponses = false;
    this.#liveness = { status: "unknown" };
    this.#deliverSecondPart();
    const { callAfterMicrotasks } = this.#clock;
    if (callAfterMicrotasks === undefined) {
      this.#deliver(outcomes);
      return;
    }
    const isSplit =
      outcomes.length >= 2 * OUTCOMES_PER_PART_MIN && outcomes.length > SPLIT_SHARE_MIN * this.#unansweredSoon;
    const firstCount = isSplit ? outcomes.length >> 1 : outcomes.length;
    const unsentBefore = this.#unsent.length;
    this.#secondPart = outcomes.slice(firstCount);
    this.#deliver(outcomes.slice(0, firstCount));
    callAfterMicrotasks(() => {
      // Independent requests, as a web server's, are followed by none, and gain nothing from a delay.
      const hasFollowUps = this.#unsent.length - unsentBefore >= firstCount / 2;
      if (hasFollowUps) {
        // Flushed now, they reach the socket before the event loop runs anything else.
        this.#flush();
      } else {
        this.#deliverSecondPart();
      }
    });
    if (isSplit) {
      this.#clock.callSoon(() => this.#deliverSecondPart());
    }
  }

  #deliverSecondPart(): void {
    const outcomes = this.#secondPart;
    this.#secondPart = [];
    this.#deliver(outcomes);
  }

  #deliver(outcomes: readonly OutcomeItem[]): void {
    for (const { requestId, outcome } of outcomes) {
      const pending = this.#unanswered.get(requestId);
      if (pending !== undefined) {
        if (requestId > this.#served.requestId && !pending.poll && outcome.kind !== "failed") {
          this.#served.requestId = requestId;
          this.#served.latencyMs = this.#heardAtMs - pending.sentAtMs;
        }
        this.#drop(pending);
        this.#handlers.onOutcome(pending, outcome);
      }
    }
  }

  #drop(pending: PendingOperation): void {
    this.#unanswered.delete(pending.requestId);
    this.#unansweredSoon -= pending.poll ? 0 : 1;
    pending.session = null;
  }
}

function streamError(address: string, error: Error | null): KvorumError {
  if (error instanceof KvorumError) {
    return error;
  }
  const text = error === null ? `${address} ended the stream` : `the stream to ${address} broke: ${error.message}`;
  return new KvorumError("unreachable", text, { cause: error ?? undefined });
}
