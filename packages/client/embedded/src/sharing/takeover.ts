// The state machine of a handle that may be a client: it keeps the handle's operations across changes of the store's holder.
//
//   unlinked ── an operation ──▶ searching ── a holder answers, or this thread gets the lock ──▶ linked
//      ▲                          │     ▲                                                          │
//      └── no operation is left ──┘     └────────────────── the link is lost ──────────────────────┘
//
// After a lost link every unanswered operation is sent again, in its original order. Commits have ids, so each is applied once.
// It does no I/O. Time passes in ticks, which a blocked thread does not get, so its own delays never count against the holder.
import { type ClientId, type ErrorCode, recreated } from "@kvorum/base";
import { COMMIT_WINDOW_MAX, failedOutcome, isLongPoll, isProbe, type Operation, type Outcome } from "@kvorum/kv";
import { sizeOfWrite } from "@kvorum/replica";
import type { CommitSequence } from "@kvorum/sdk/remote";
import { CLIENT_TICK_MS, CLIENT_WINDOW_BYTES, OPERATION_BYTES_MIN, REFUSAL_WAIT_MS } from "../limits.ts";

export interface Failure {
  readonly code: ErrorCode;
  readonly message: string;
}

/** Carries operations to one holder. It reports no outcome after `close`, and none during a call of these methods. */
export interface Link {
  /** The message of a timeout. Null if the holder is this thread, whose replica enforces the timeouts. */
  readonly whySilent: string | null;
  send(requestId: number, operation: Operation): void;
  cancel(requestId: number): void;
  close(): void;
}

/** Why there is no link yet. */
export interface Obstacle {
  /** `refusing`: the holder cannot serve this thread. `busy`: it may do so soon. `opening`: this thread has the lock. */
  readonly kind: "refusing" | "busy" | "opening";
  readonly message: string;
}

export interface TakeoverOptions {
  readonly clientId: ClientId;
  readonly sequence: CommitSequence;
  /** Starts one attempt to reach the holder or to become it. It ends later, with `linked`, `attemptBlocked` or `attemptFailed`. */
  readonly attempt: (isRetry: boolean) => void;
}

type State =
  | { readonly kind: "unlinked" }
  /** Invariant: exactly one attempt is in flight. `refusedAtMs`: since when the attempts have ended with the same refusal. */
  | { readonly kind: "searching"; obstacle: Obstacle; refusedAtMs: number }
  | { readonly kind: "linked"; readonly link: Link }
  | { readonly kind: "ended"; readonly failure: Failure };

interface Request {
  readonly id: number;
  readonly operation: Operation;
  readonly answer: (outcome: Outcome) => void;
  /** Its share of the window. 0 for long polls, which would occupy it, and for leases, which must be renewed in time. */
  readonly sizeBytes: number;
  readonly submittedAtMs: number;
  /** Of a commit, from its first sending. */
  sequence: number | undefined;
  /** On the current link. */
  isSent: boolean;
  /** It is a write that an earlier link has carried. */
  mayBeApplied: boolean;
}

const NO_ANSWER_YET: Obstacle = { kind: "busy", message: "the search for the store's holder has not ended" };

export class Takeover {
  readonly #options: TakeoverOptions;
  /** In the order of their ids, which are consecutive. */
  #requests = new Map<number, Request>();
  #state: State = { kind: "unlinked" };
  #nextId = 1;
  /** Invariant while linked: every request with a lower id is sent. */
  #unsentId = 1;
  #sentBytes = 0;
  #nowMs = 0;
  #answeredAtMs = 0;
  #wasLinked = false;

  constructor(options: TakeoverOptions) {
    this.#options = options;
  }

  /** Whether it needs ticks. */
  get isWaiting(): boolean {
    return this.#requests.size > 0;
  }

  /** @returns the request id */
  submit(operation: Operation, answer: (outcome: Outcome) => void): number {
    const id = this.#nextId++;
    const request: Request = {
      id,
      operation,
      answer,
      sizeBytes: windowBytesOf(operation),
      submittedAtMs: this.#nowMs,
      sequence: undefined,
      isSent: false,
      mayBeApplied: false,
    };
    this.#requests.set(id, request);
    const state = this.#state;
    if (state.kind === "ended") {
      this.#fail(request, state.failure);
    } else if (state.kind === "unlinked") {
      this.#search();
    } else if (state.kind === "linked" && request.sizeBytes === 0) {
      this.#send(state.link, request);
    } else {
      this.#fillWindow();
    }
    return id;
  }

  /** The holder is told, so that it delivers no message to an abandoned take. */
  cancel(requestId: number, failure: Failure): void {
    const request = this.#requests.get(requestId);
    if (request !== undefined) {
      if (request.isSent && this.#state.kind === "linked") {
        this.#state.link.cancel(requestId);
      }
      this.#fail(request, failure);
      this.#fillWindow();
    }
  }

  /** Fails every operation, also later ones. Idempotent. */
  end(failure: Failure): void {
    const state = this.#state;
    if (state.kind !== "ended") {
      this.#state = { kind: "ended", failure };
      if (state.kind === "linked") {
        state.link.close();
      }
      this.#failAll(failure);
    }
  }

  /** The attempt continues, and waits for this. */
  attemptWaits(obstacle: Obstacle): void {
    if (this.#state.kind === "searching") {
      this.#state = { kind: "searching", obstacle, refusedAtMs: this.#nowMs };
    }
  }

  /** The attempt found the store locked, and could not reach its holder. */
  attemptBlocked(obstacle: Obstacle): void {
    const state = this.#state;
    if (state.kind !== "searching") {
      return;
    }
    if (obstacle.message !== state.obstacle.message) {
      state.obstacle = obstacle;
      state.refusedAtMs = this.#nowMs;
    } else if (obstacle.kind === "refusing" && this.#nowMs - state.refusedAtMs >= REFUSAL_WAIT_MS) {
      this.#failAll({ code: "data_locked", message: obstacle.message });
    }
    if (this.isWaiting) {
      this.#options.attempt(true);
    } else {
      this.#state = { kind: "unlinked" };
    }
  }

  /** The store cannot be opened. The next operation tries again. */
  attemptFailed(failure: Failure): void {
    if (this.#state.kind === "searching") {
      this.#state = { kind: "unlinked" };
      this.#failAll(failure);
    }
  }

  linked(link: Link): void {
    if (this.#state.kind !== "searching") {
      link.close();
      return;
    }
    this.#state = { kind: "linked", link };
    // A busy holder needs two iterations for the handshake alone. Later links do not count, or a silent holder would never be reported.
    if (!this.#wasLinked) {
      this.#wasLinked = true;
      this.#answeredAtMs = this.#nowMs;
    }
    this.#unsentId = this.#requests.keys().next().value ?? this.#nextId;
    this.#fillWindow();
    for (const request of this.#requests.values()) {
      if (!request.isSent && request.sizeBytes === 0) {
        this.#send(link, request);
      }
    }
  }

  answered(requestId: number, outcome: Outcome): void {
    const request = this.#requests.get(requestId);
    this.#answeredAtMs = this.#nowMs;
    if (request === undefined) {
      return;
    }
    // An invalid write is invalid for every holder. Any other refusal says nothing about the earlier attempt.
    const isUnknown = request.mayBeApplied && outcome.kind === "failed" && outcome.code !== "invalid_argument";
    this.#finish(request, isUnknown ? unknownOutcome(outcome) : outcome);
    this.#fillWindow();
  }

  linkLost(): void {
    if (this.#state.kind !== "linked") {
      return;
    }
    this.#state.link.close();
    this.#state = { kind: "unlinked" };
    for (const request of this.#requests.values()) {
      if (request.isSent && request.operation.kind === "drop_database") {
        // It has no id, and a second one would remove what others have written since.
        this.#fail(request, { code: "outcome_unknown", message: "the store's holder did not answer a drop" });
      }
      request.mayBeApplied ||= request.isSent && isWrite(request.operation);
      request.isSent = false;
    }
    this.#sentBytes = 0;
    if (this.isWaiting) {
      this.#search();
    }
  }

  /** An operation times out once no holder has answered anything for its timeout. Waiting behind other operations does not count. */
  tick(): void {
    const state = this.#state;
    // The time since the previous tick may have been too short to count.
    const countedMs = this.#nowMs;
    this.#nowMs += CLIENT_TICK_MS;
    this.#requests = recreated(this.#requests);
    const failure = timeoutIn(state);
    if (failure === undefined || this.#answeredAtMs === countedMs) {
      return;
    }
    const isOpening = state.kind === "searching" && state.obstacle.kind === "opening";
    const overdue = [...this.#requests.values()].filter(
      ({ operation, submittedAtMs }) =>
        countedMs - Math.max(submittedAtMs, this.#answeredAtMs) >= operation.timeoutMs &&
        // The first open waits for the recovery that it runs itself, however long the log is.
        !(isOpening && isProbe(operation)),
    );
    for (const request of overdue) {
      if (state.kind === "linked" && isLongPoll(request.operation)) {
        state.link.cancel(request.id);
      }
      const waited = failure.code === "data_locked" ? "" : `no answer within ${request.operation.timeoutMs} ms: `;
      this.#fail(request, { code: failure.code, message: waited + failure.message });
    }
    // Bytes that a blocked holder has not read would keep this process alive. The few bytes of a listener or a watch are not worth a new
    // connection, which costs a busy holder two more iterations.
    if (overdue.some(({ sizeBytes }) => sizeBytes > 0)) {
      this.linkLost();
    }
  }

  #search(): void {
    this.#state = { kind: "searching", obstacle: NO_ANSWER_YET, refusedAtMs: this.#nowMs };
    this.#options.attempt(false);
  }

  #fillWindow(): void {
    const state = this.#state;
    for (; state.kind === "linked" && this.#unsentId < this.#nextId; this.#unsentId++) {
      const request = this.#requests.get(this.#unsentId);
      if (request?.isSent === false) {
        const needsSequence = request.operation.kind === "commit" && request.sequence === undefined;
        if (
          this.#sentBytes >= CLIENT_WINDOW_BYTES ||
          (needsSequence && this.#options.sequence.span >= COMMIT_WINDOW_MAX)
        ) {
          return;
        }
        this.#send(state.link, request);
      }
    }
  }

  #send(link: Link, request: Request): void {
    const { id, operation } = request;
    request.isSent = true;
    this.#sentBytes += request.sizeBytes;
    if (operation.kind !== "commit") {
      link.send(id, operation);
      return;
    }
    const { clientId, sequence } = this.#options;
    request.sequence ??= sequence.draw();
    const commitId = { clientId, sequence: request.sequence, finishedBelow: sequence.finishedBelow };
    const { command: _encodedWithoutId, ...commit } = operation;
    link.send(id, { ...commit, write: { ...commit.write, commitId } });
  }

  #failAll(failure: Failure): void {
    for (const request of this.#requests.values()) {
      this.#fail(request, failure);
    }
  }

  #fail(request: Request, failure: Failure): void {
    const isUnknown = request.mayBeApplied || (request.isSent && isWrite(request.operation));
    this.#finish(request, isUnknown ? unknownOutcome(failure) : failedOutcome(failure.code, failure.message));
  }

  #finish(request: Request, outcome: Outcome): void {
    this.#requests.delete(request.id);
    this.#sentBytes -= request.isSent ? request.sizeBytes : 0;
    if (request.sequence !== undefined) {
      this.#options.sequence.finish(request.sequence, outcome);
    }
    request.answer(outcome);
  }
}

function timeoutIn(state: State): Failure | undefined {
  if (state.kind === "searching") {
    const { kind, message } = state.obstacle;
    return { code: kind === "refusing" ? "data_locked" : "deadline_exceeded", message };
  }
  const message = state.kind === "linked" ? state.link.whySilent : null;
  return message === null ? undefined : { code: "deadline_exceeded", message };
}

function windowBytesOf(operation: Operation): number {
  if (operation.kind === "watch" || operation.kind === "queue") {
    return 0;
  }
  return Math.max(OPERATION_BYTES_MIN, operation.kind === "commit" ? sizeOfWrite(operation.write) : 0);
}

function isWrite({ kind }: Operation): boolean {
  return kind === "commit" || kind === "drop_database";
}

function unknownOutcome({ message }: Failure): Outcome {
  return failedOutcome("outcome_unknown", `the write may or may not be applied: ${message}`);
}
