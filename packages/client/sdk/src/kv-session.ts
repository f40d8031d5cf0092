// A session on one database: submits operations and tracks their bookmarks. Shared by a Kv, its watches and its queue
// listeners. Works on encoded keys only.
import { createWallMs, KvorumError } from "@kvorum/base";
import { versionstampToHex } from "@kvorum/keyspace";
import {
  type Consistency,
  hasTimes,
  type Operation,
  type Outcome,
  type ReadRange,
  validateOperation,
} from "@kvorum/kv";
import type { GatheredWrite } from "./atomic-operation.ts";
import { BadResource, checkingArguments, errorFromOutcome } from "./deno-errors.ts";
import type { KvCommitError, KvCommitResult, KvConsistencyLevel, KvReadOptions, KvWriteOptions } from "./kv-types.ts";
import { captureCallSite } from "./observers/call-site.ts";
import type { KvCall, KvMethod, KvObserver } from "./observers/observer.ts";
import { type KvAudit, SessionAudit } from "./observers/session-audit.ts";
import { TRACING } from "./observers/tracing.ts";
import { assertConsistency, assertDatabase, assertTimeout, consistencyFrom } from "./options.ts";
import { pause } from "./remote/polling.ts";
import { SessionBookmarks } from "./session-bookmarks.ts";
import type { Submitter } from "./submitter.ts";

export interface KvSessionParts {
  readonly submitter: Submitter;
  /** The database name. Default: "", the default database. */
  readonly database?: string | undefined;
  /** The default consistency level of reads. */
  readonly consistency: KvConsistencyLevel;
  /** The default timeout of calls. */
  readonly timeoutMs: number;
  /** The bookmark to resume from. Default: none. */
  readonly bookmark?: string | undefined;
  /** Default: its reads are not audited. */
  readonly audit?: KvAudit | undefined;
  /** Sees every round trip and queue message, also those of sessions derived from this one. */
  readonly observer?: KvObserver | undefined;
}

export type ReadOutcome = Extract<Outcome, { kind: "read" }>;

const noFrames = (): readonly string[] => [];

export class KvSession {
  readonly submitter: Submitter;
  readonly database: string;
  readonly consistency: KvConsistencyLevel;
  readonly timeoutMs: number;
  readonly bookmarks: SessionBookmarks;
  readonly auditing: KvAudit | undefined;
  readonly observer: KvObserver | undefined;
  readonly #observers: readonly KvObserver[];
  readonly #needsFrames: boolean;
  readonly #closing = new AbortController();
  /** Operations without an abort signal, which closing the session does not cancel. */
  #inFlight = 0;
  readonly #idleCallbacks: (() => void)[] = [];
  readonly #onSettled = (): void => {
    this.#inFlight--;
    while (this.#inFlight === 0 && this.#idleCallbacks.length > 0) {
      this.#idleCallbacks.pop()?.();
    }
  };

  /** @throws TypeError — invalid consistency level, bookmark or database name */
  constructor(parts: KvSessionParts) {
    assertConsistency(parts.consistency);
    assertDatabase(parts.database);
    this.submitter = parts.submitter;
    this.database = parts.database ?? "";
    this.consistency = parts.consistency;
    this.timeoutMs = parts.timeoutMs;
    this.bookmarks = new SessionBookmarks(parts.bookmark);
    this.auditing = parts.audit;
    const seen = parts.bookmark === undefined ? null : this.bookmarks.latest;
    const audit = parts.audit && new SessionAudit({ submitter: parts.submitter, ...parts.audit, seen });
    this.observer = parts.observer;
    this.#observers = [parts.observer, audit, TRACING].filter((observer) => observer !== undefined);
    this.#needsFrames = this.#observers.some(({ needsFrames }) => needsFrames);
  }

  /** Aborted when the session closes, which cancels pending waits. */
  get closing(): AbortSignal {
    return this.#closing.signal;
  }

  close(): void {
    this.#closing.abort();
  }

  /** Calls back once nothing is in flight: synchronously, if nothing is now. */
  whenIdle(callback: () => void): void {
    if (this.#inFlight === 0) {
      callback();
    } else {
      this.#idleCallbacks.push(callback);
    }
  }

  /** @throws BadResource — closed */
  assertOpen(): void {
    if (this.closing.aborted) {
      throw new BadResource();
    }
  }

  /** Resolves after `durationMs` of the submitter's time, or as soon as the signal is aborted. */
  async pause(durationMs: number, signal: AbortSignal): Promise<void> {
    await (this.submitter.pause?.(durationMs, signal) ?? pause(durationMs, signal));
  }

  /** Must run synchronously within the application's call, while its frames are on the stack. */
  beginCall(method: KvMethod): KvCall {
    if (!this.#needsFrames) {
      return { method, frames: noFrames, hasReconnected: false };
    }
    const site = captureCallSite(this.beginCall);
    return { method, frames: () => site().frames, library: () => site().library };
  }

  read(call: KvCall, ranges: readonly ReadRange[], options: KvReadOptions | undefined): Promise<ReadOutcome> {
    const level = options?.consistency ?? this.consistency;
    const timeoutMs = this.timeoutOf(options);
    if (level === "session") {
      return this.sessionConsistency(call, timeoutMs).then((consistency) =>
        this.#readAt(call, ranges, consistency, timeoutMs),
      );
    }
    return this.#readAt(call, ranges, this.#consistencyOf(level), timeoutMs);
  }

  /** The consistency that a read needs to observe everything the session has seen. */
  async sessionConsistency(call: KvCall, timeoutMs: number): Promise<Consistency> {
    if (this.bookmarks.unconfirmed.length > 0) {
      await this.#confirmBookmarks(call, timeoutMs);
    }
    return { level: "session", bookmark: this.bookmarks.latest };
  }

  /** @param fromMs the time by this client's clock from which the write's durations were counted */
  async commit(
    call: KvCall,
    { write, fromMs }: { readonly write: GatheredWrite; readonly fromMs: number },
    options?: KvWriteOptions,
  ): Promise<KvCommitResult | KvCommitError> {
    const timeoutMs = this.timeoutOf(options);
    const { database } = this;
    const { checks, mutations, enqueues } = write;
    const commit = {
      kind: "commit",
      write: { commitId: null, checks, mutations, enqueues, database },
      timeoutMs,
    } as const;
    const outcome = await this.submit(
      call,
      hasTimes(write) ? { ...commit, timesFromMs: createWallMs(fromMs) } : commit,
    );
    if (outcome.kind === "check_failed") {
      return { ok: false };
    }
    if (outcome.kind !== "committed") {
      throw errorFromOutcome(outcome);
    }
    const { versionstamp, datacentersDurable } = outcome;
    this.bookmarks.saw(versionstamp);
    return { ok: true, versionstamp: versionstampToHex(versionstamp), datacentersDurable };
  }

  /** @throws BadResource — closed. @throws TypeError — outside the limits of the data model */
  submit(call: KvCall, operation: Operation, signal?: AbortSignal): Promise<Outcome> {
    this.assertOpen();
    checkingArguments(() => validateOperation(operation));
    call.hasReconnected = false;
    const outcome = this.#sendThrough(0, operation, call, signal);
    if (signal === undefined) {
      this.#inFlight++;
      outcome.then(this.#onSettled, this.#onSettled);
    }
    return outcome;
  }

  timeoutOf(options: KvWriteOptions | undefined): number {
    const timeoutMs = options?.timeoutMs ?? this.timeoutMs;
    assertTimeout(timeoutMs);
    return timeoutMs;
  }

  #sendThrough(position: number, operation: Operation, call: KvCall, signal?: AbortSignal): Promise<Outcome> {
    const observer = this.#observers[position];
    return observer === undefined
      ? this.submitter.submit(operation, signal, call)
      : observer.roundTrip(operation, call, (next) => this.#sendThrough(position + 1, next, call, signal));
  }

  #consistencyOf(level: KvConsistencyLevel): Consistency {
    return consistencyFrom(level, this.bookmarks.latest);
  }

  async #readAt(
    call: KvCall,
    ranges: readonly ReadRange[],
    consistency: Consistency,
    timeoutMs: number,
  ): Promise<ReadOutcome> {
    const read = { kind: "read", ranges, consistency, timeoutMs, database: this.database } as const;
    const outcome = await this.submit(call, read);
    if (outcome.kind !== "read") {
      throw errorFromOutcome(outcome);
    }
    const { versionstamp } = outcome.provenance;
    if (read.consistency.level === "session") {
      this.bookmarks.confirmed(read.consistency.bookmark, versionstamp);
    }
    this.bookmarks.saw(versionstamp);
    return outcome;
  }

  /** Sends an empty read to check that the session's bookmarks survived a forced failover. Needed once per failover. */
  async #confirmBookmarks(call: KvCall, timeoutMs: number): Promise<void> {
    for (const bookmark of this.bookmarks.unconfirmed) {
      await this.#readAt(call, [], { level: "session", bookmark }, timeoutMs);
    }
    if (this.bookmarks.unconfirmed.length > 0) {
      const text = `the current leader does not know epoch ${this.bookmarks.latest.epoch}, which this session has seen`;
      throw new KvorumError("no_leader", text);
    }
  }
}
