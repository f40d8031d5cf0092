// One client operation in flight at a node, from submit to its single response.
import { addMs, type DatacenterId, type ErrorCode, type InstantMs, KvorumError, type Region } from "@kvorum/base";
import { createVersionstamp, type Versionstamp } from "@kvorum/keyspace";
import {
  type AppliedPosition,
  type AtomicWrite,
  type ClientSource,
  failedOutcome,
  isLongPoll,
  type Mutation,
  type Operation,
  type Outcome,
} from "@kvorum/kv";
import { LONG_POLL_RESERVE_MS } from "../limits.ts";

/** An operation's progress, which determines its outcome on timeout. */
export type RequestStage =
  | { readonly kind: "waiting" }
  /** A long poll is waiting for an event. */
  | { readonly kind: "parked" }
  | { readonly kind: "proposed" }
  | { readonly kind: "confirming" }
  /** `askedAtMs`: when it was forwarded, or last inquired about. */
  | { readonly kind: "forwarded"; readonly to: DatacenterId; readonly askedAtMs: InstantMs };

/** Mutable, owned by the replica's routing; answered exactly once. */
export class Request {
  readonly operation: Operation;
  readonly clientRegion: Region;
  readonly source: ClientSource;
  /** Whether the client is still connected. */
  readonly isConnected: () => boolean;
  readonly deadlineAtMs: InstantMs;
  /**
   * When a long poll stops waiting and returns the current result: early enough for a last read to finish by the
   * deadline. For other operations, the deadline itself.
   */
  readonly pollEndsAtMs: InstantMs;
  /** True for an operation that another node forwarded here: it is never forwarded again. */
  readonly fromPeer: boolean;
  /** Size of the keys and values that a commit writes; 0 for other operations. */
  readonly sizeBytes: number;
  stage: RequestStage = { kind: "waiting" };
  /** A write was proposed or forwarded at least once: on timeout its outcome is unknown, not rejected. */
  wasDispatched = false;
  /** The request was retried after an unanswered attempt that may have taken effect, so a rejection is not definitive. */
  mayHaveApplied = false;
  /** What this node had applied when it accepted the request. */
  acceptedAfter: AppliedPosition | undefined;
  /** Leader hints that it has followed since it was last routed. */
  redirects = 0;
  /** A session read waits locally for its bookmark until this time, and is then forwarded to the leader. */
  waitsHereUntilMs: InstantMs | undefined;
  /** Called when it is answered; set by the owner of the open-request count. */
  onAnswered: ((request: Request) => void) | undefined;
  #onOutcome: ((outcome: Outcome) => void) | undefined;

  constructor(fields: {
    readonly operation: Operation;
    readonly clientRegion: Region;
    /** Default: the SDK. */
    readonly source?: ClientSource | undefined;
    /** Default: always. */
    readonly isConnected?: (() => boolean) | undefined;
    readonly deadlineAtMs: InstantMs;
    readonly fromPeer: boolean;
    readonly onOutcome: (outcome: Outcome) => void;
  }) {
    const { operation, deadlineAtMs } = fields;
    const reserveMs = isLongPoll(operation) ? Math.min(LONG_POLL_RESERVE_MS, operation.timeoutMs / 2) : 0;
    this.operation = operation;
    this.clientRegion = fields.clientRegion;
    this.source = fields.source ?? "sdk";
    this.isConnected = fields.isConnected ?? (() => true);
    this.deadlineAtMs = deadlineAtMs;
    this.pollEndsAtMs = addMs(deadlineAtMs, -reserveMs);
    this.fromPeer = fields.fromPeer;
    this.sizeBytes = operation.kind === "commit" ? (operation.command?.length ?? sizeOfWrite(operation.write)) : 0;
    this.#onOutcome = fields.onOutcome;
  }

  get answered(): boolean {
    return this.#onOutcome === undefined;
  }

  /** Of a commit that its client or this node has resent: a versionstamp from before its first attempt. */
  get firstSentAfter(): Versionstamp | undefined {
    const { operation, acceptedAfter } = this;
    if (operation.kind !== "commit") {
      return undefined;
    }
    const resentAfter = this.mayHaveApplied ? acceptedAfter : undefined;
    return operation.firstSentAfter ?? (resentAfter && createVersionstamp({ ...resentAfter, position: 0 }));
  }

  /** The first outcome wins; a later one, from a retry, is dropped. */
  answer(outcome: Outcome): void {
    const onOutcome = this.#onOutcome;
    this.#onOutcome = undefined;
    if (onOutcome !== undefined) {
      this.onAnswered?.(this);
      onOutcome(this.mayHaveApplied && outcome.kind === "failed" ? doubtful(outcome) : outcome);
    }
  }

  fail(code: ErrorCode, message: string, leader: DatacenterId | null = null): void {
    this.answer({ kind: "failed", code, message, leader });
  }

  /**
   * Whether the operation is safe to retry. A take is: its messages are redelivered. A drop is not: a late duplicate
   * could delete data written since the first.
   */
  get repeatable(): boolean {
    const { operation } = this;
    return operation.kind === "commit" ? operation.write.commitId !== null : operation.kind !== "drop_database";
  }
}

function doubtful(refusal: Extract<Outcome, { readonly kind: "failed" }>): Outcome {
  const message = `${refusal.message}; it was sent before, without an answer, and may be applied`;
  return refusal.code === "outcome_unknown" ? refusal : { ...refusal, code: "outcome_unknown", message };
}

/** Fails a take whose client has disconnected, and returns whether it did. */
export function failIfAbandoned(request: Request): boolean {
  const isAbandoned = request.operation.kind === "queue" && isLongPoll(request.operation) && !request.isConnected();
  if (isAbandoned) {
    request.fail("closed", "the listener has disconnected");
  }
  return isAbandoned;
}

/** Whether an operation has a lasting effect, so that its outcome is unknown without a response. */
export function isChange(operation: Operation): boolean {
  switch (operation.kind) {
    case "commit":
    case "drop_database":
      return true;
    case "queue":
      return operation.step.kind !== "take";
    case "read":
    case "watch":
    case "list_databases":
      return false;
  }
}

/** A short name of the operation, for messages. */
export function nameOf(operation: Operation): string {
  switch (operation.kind) {
    case "commit":
      return "commit";
    case "queue":
      return `queue ${operation.step.kind}`;
    case "list_databases":
      return "list of databases";
    case "drop_database":
      return "drop of a database";
    case "read":
    case "watch":
      return nameOfRead(operation);
  }
}

function nameOfRead({ kind, consistency }: Extract<Operation, { readonly kind: "read" | "watch" }>): string {
  return consistency.level === "session"
    ? `session ${kind} after epoch ${consistency.bookmark.epoch} index ${consistency.bookmark.index}`
    : `${consistency.level} ${kind}`;
}

export function sizeOfWrite({ mutations, enqueues }: AtomicWrite): number {
  const ofMutations = mutations.reduce((bytes, mutation) => bytes + sizeOfMutation(mutation), 0);
  return (enqueues ?? []).reduce((bytes, { payload }) => bytes + payload.length, ofMutations);
}

function sizeOfMutation(mutation: Mutation): number {
  switch (mutation.kind) {
    case "set":
    case "set_versionstamped":
      return mutation.key.length + mutation.value.data.length;
    case "sum":
    case "min":
    case "max":
      return mutation.key.length + mutation.operand.data.length;
    case "delete":
      return mutation.key.length;
  }
}

/** Converts a thrown error to an outcome. */
export function outcomeFromError(thrown: unknown): Outcome {
  const error = KvorumError.from(thrown);
  return failedOutcome(error.code, error.message);
}
