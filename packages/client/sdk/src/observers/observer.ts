// The one interface through which tracing, the audit and the request profile see a client's round trips.
import type { Operation, Outcome } from "@kvorum/kv";
import type { SubmitReport } from "../submitter.ts";
import type { CallSite } from "./call-site.ts";

export type KvMethod =
  | "get"
  | "getMany"
  | "list"
  | "watch"
  | "set"
  | "delete"
  | "enqueue"
  | "commit"
  | "listenQueue"
  | "listDatabases"
  | "dropDatabase";

/** One call of the API. The round trips of a list, a watch or a queue listener share one object, which has the report of the latest. */
export interface KvCall extends SubmitReport {
  readonly method: KvMethod;
  /** The same object for all calls of one session. Each handle of a client is a session of its own. */
  readonly session: object;
  /** The innermost application frames as `file:line`. Formatted on first use; empty unless an observer needs frames. */
  frames(): readonly string[];
  /** The dependency through which the application made the call, if its frames are known. */
  library?(): CallSite["library"];
  /** Set when the application has cancelled it by its `signal`. */
  isCancelled?: boolean | undefined;
  /** Set when the application has read a list without a limit to its end. */
  wholeList?: { readonly batchSize: number } | undefined;
}

export type SendOperation = (operation: Operation) => Promise<Outcome>;

export interface KvObserver {
  /** Whether calls must capture their stack. */
  readonly needsFrames: boolean;
  /** Wraps one round trip, retries included. Calls `send` once, and may annotate the operation. */
  roundTrip(operation: Operation, call: KvCall, send: SendOperation): Promise<Outcome>;
  /** Wraps the handling of one queue message. Calls `handle` once and passes on its result. */
  message?(call: KvCall, handle: () => unknown): unknown;
  /** The application has read a session's `bookmark`. */
  bookmarkRead?(bookmark: string): void;
  /** Whether a queue handler threw this on purpose, so that it is not printed. */
  isExpectedFailure?(error: unknown): boolean;
}
