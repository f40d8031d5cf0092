// A committed log entry as the state machine sees it, and the result of applying it.
import type { Epoch, LogIndex, Term, WallMs } from "@kvorum/base";
import type { Versionstamp } from "@kvorum/keyspace";
import type { CommandResult, CommitId } from "./command.ts";

/** The fields of a raft Entry that determine the state. The payload must not change while the result is in use. */
export interface CommittedEntry {
  readonly epoch: Epoch;
  readonly index: LogIndex;
  readonly term: Term;
  /**
   * A `noop` opens a leader's term and changes only the applied position. A `configuration` lists the members, and the
   * state stores its payload.
   */
  readonly kind: "noop" | "commands" | "configuration";
  readonly leaderTimeMs: WallMs;
  readonly payload: Uint8Array;
}

/** One command of an applied entry. */
export interface AppliedCommand {
  readonly commitId: CommitId | null;
  readonly result: CommandResult;
  /** The command was a duplicate of an earlier one, or deduplication rejected it: nothing was changed. */
  readonly repeated: boolean;
}

/** A key within its database. */
export interface WrittenKey {
  /** "": the default database. */
  readonly database: string;
  /** May be a view into the entry's payload. */
  readonly key: Uint8Array;
}

/** A version of a key: a command's write or removal of it. */
export interface WrittenVersion extends WrittenKey {
  /** The command's versionstamp. */
  readonly versionstamp: Versionstamp;
}

/** An attempt at a queue message that has failed. */
export interface FailedAttempt {
  readonly database: string;
  readonly cause: "handler" | "lease";
  /** 1-based. */
  readonly attempt: number;
  /** The message was given up. */
  readonly isLast: boolean;
}

/** A queue message whose listener has neither finished it nor renewed its lease. */
export interface ExpiredLease {
  readonly database: string;
  /** Of the commit that enqueued the message, in hex. */
  readonly versionstamp: string;
  /** Among that commit's enqueues. */
  readonly position: number;
  /** The message's expired leases, including this one. */
  readonly count: number;
  /** When the message is due again; null if it was given up. */
  readonly dueAtMs: WallMs | null;
}

export interface AppliedEntry {
  readonly epoch: Epoch;
  readonly index: LogIndex;
  /** In payload order: commands[i] is at position i. Empty for a noop. */
  readonly commands: readonly AppliedCommand[];
  /** Keys that were set or removed, including by expiry and undelivered messages. In order, with duplicates. */
  readonly writtenKeys: readonly WrittenVersion[];
  /** Databases that were dropped, with all their keys. */
  readonly droppedDatabases: readonly string[];
  /** Databases whose queue may have newly due messages: waiting listeners should poll again. */
  readonly queuesChanged: readonly string[];
  readonly failedAttempts: readonly FailedAttempt[];
  readonly expiredLeases: readonly ExpiredLease[];
  /** Rolling digest after this entry: eight hex digits. */
  readonly digest: string;
}
