// An operation from submit() until it is answered or abandoned.
import type { KvorumError } from "@kvorum/base";
import type { Versionstamp } from "@kvorum/keyspace";
import { type AtomicWrite, isLongPoll, type Mutation, type Operation, type Outcome } from "@kvorum/kv";
import type { SubmitReport } from "../submitter.ts";
import type { Attempts } from "./attempts.ts";
import type { CancelTimer } from "./client-clock.ts";
import type { RemoteDatacenter } from "./remote-datacenter.ts";

/** The session on which an operation awaits its response. */
interface AwaitedSession {
  readonly datacenter: string;
  readonly target: RemoteDatacenter;
  end(error: KvorumError, options: { readonly reachable: boolean }): void;
  findOvertakerLatencyMs(pending: PendingOperation): number | undefined;
  forget(pending: PendingOperation, options: { readonly overdue: boolean }): void;
}

/** Mutable; owned by the RemoteSubmitter that made it. */
export class PendingOperation {
  readonly operation: Operation;
  /** Not meaningful while queued: the timeout starts when the operation gets an in-flight slot. */
  deadlineAtMs: number;
  readonly resolve: (outcome: Outcome) => void;
  readonly report: SubmitReport | undefined;
  /** Bytes of keys and values that a commit writes; 0 for other operations. */
  readonly sizeBytes: number;
  /** A long poll: the lack of a response says nothing about the node's health. */
  readonly poll: boolean;

  /** Only advances, in this order. */
  status: "queued" | "in_flight" | "settled" = "queued";
  /** Place in the client's sequence of commits; null for anything else, and while a commit is queued. */
  sequence: number | null = null;
  /** Of a commit: a versionstamp from before its first attempt. */
  firstSentAfter: Versionstamp | undefined;
  /** The session on which it awaits a response, and its id there. */
  session: AwaitedSession | null = null;
  requestId = 0;
  /** When the latest attempt was sent, and whether the router has been told that it is late. */
  sentAtMs = 0;
  isLate = false;
  /** Of a long poll: the client's total of blocked time when that attempt was sent. */
  blockedMs = 0;
  /** False if its node was known to be able to serve that attempt from its own state. */
  mayBeForwarded = true;
  /** A write that may have been applied without an acknowledgement. */
  outcomeUnknown = false;
  attempts: Attempts | null = null;
  cancelRetry: CancelTimer | null = null;

  constructor(fields: {
    readonly operation: Operation;
    readonly deadlineAtMs: number;
    readonly resolve: (outcome: Outcome) => void;
    readonly report?: SubmitReport | undefined;
  }) {
    this.operation = fields.operation;
    this.deadlineAtMs = fields.deadlineAtMs;
    this.resolve = fields.resolve;
    this.report = fields.report;
    this.poll = isLongPoll(fields.operation);
    this.sizeBytes = fields.operation.kind === "commit" ? sizeOfWrite(fields.operation.write) : 0;
  }
}

/** Whether the caller must know that an abandoned operation may have been applied. */
export function changesData(operation: Operation): boolean {
  return operation.kind === "commit" || operation.kind === "drop_database";
}

/** "commit", "strong read", "take" and so on. */
export function nameOfOperation(operation: Operation): string {
  switch (operation.kind) {
    case "commit":
      return "commit";
    case "read":
    case "watch":
      return `${operation.consistency.level} ${operation.kind}`;
    case "queue":
      return operation.step.kind;
    case "list_databases":
      return "list of databases";
    case "drop_database":
      return "drop of a database";
  }
}

function sizeOfWrite({ checks, mutations, enqueues = [] }: AtomicWrite): number {
  let sizeBytes = 0;
  for (const { key } of checks) {
    sizeBytes += key.length;
  }
  for (const mutation of mutations) {
    sizeBytes += mutation.key.length + sizeOfValue(mutation);
  }
  for (const { payload, keysIfUndelivered } of enqueues) {
    sizeBytes += keysIfUndelivered.reduce((sum, key) => sum + key.length, payload.length);
  }
  return sizeBytes;
}

function sizeOfValue(mutation: Mutation): number {
  switch (mutation.kind) {
    case "set":
    case "set_versionstamped":
      return mutation.value.data.length;
    case "sum":
    case "min":
    case "max":
      return mutation.operand.data.length;
    case "delete":
      return 0;
  }
}
