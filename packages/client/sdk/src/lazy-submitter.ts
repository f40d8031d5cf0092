// Opens a backend when a call first needs it, and retries for as long as a call waits. A failure ends only the calls that wait at that
// time. Without `lazy`, openKv() itself is the first call.
import { type ClientId, type DatacenterId, isTransient, KvorumError } from "@kvorum/base";
import { failedOutcome, type Operation, type Outcome, type SequenceRange } from "@kvorum/kv";
import { onAbort } from "@kvorum/runtime";
import { BadResource } from "./deno-errors.ts";
import type { KvConsistencyLevel } from "./kv-types.ts";
import { OPEN_OVERRUN_MS_MAX } from "./limits.ts";
import { SYSTEM_CLOCK } from "./remote/client-clock.ts";
import { pause } from "./remote/polling.ts";
import type { SubmitReport, Submitter } from "./submitter.ts";

/** The pause between attempts to open a client. A refused connection costs little, and a program should start soon after its cluster. */
const OPEN_RETRY_MS = 100;

/** An open backend, with the settings that only opening reveals: those of a KV Connect URL. */
export interface OpenedBackend {
  readonly submitter: Submitter;
  readonly database?: string | undefined;
  readonly consistency?: KvConsistencyLevel | undefined;
}

/** One attempt. The signal is aborted if its result is no longer needed. */
export type OpenBackend = (signal: AbortSignal) => Promise<OpenedBackend>;

interface Waiter {
  readonly timeoutMs: number;
  readonly deadlineAtMs: number;
  /** Its timeout has passed, so it ends with the current attempt. */
  isOverdue?: true;
  proceed(opened: OpenedBackend): void;
  fail(error: unknown): void;
}

interface Opening {
  /** When the current attempt times out. */
  attemptEndsAtMs: number;
  lastFailure?: KvorumError;
}

export class LazySubmitter implements Submitter {
  readonly #open: OpenBackend;
  readonly #attemptMs: number;
  readonly #closing = new AbortController();
  /** In the order of the calls, which is the order in which they are submitted. */
  readonly #waiters = new Set<Waiter>();
  #opening: Opening | undefined;
  #opened: OpenedBackend | undefined;

  /** @param attemptMs the timeout that `open` applies to itself */
  constructor(open: OpenBackend, attemptMs: number) {
    this.#open = open;
    this.#attemptMs = attemptMs;
  }

  get opened(): OpenedBackend | undefined {
    return this.#opened;
  }

  get clientId(): ClientId {
    if (this.#opened === undefined) {
      throw new KvorumError("unreachable", "a lazy client has no clientId until a call has opened it", {
        remedy: "await a call first",
      });
    }
    return this.#opened.submitter.clientId;
  }

  get connectedDatacenter(): DatacenterId | null {
    return this.#opened?.submitter.connectedDatacenter ?? null;
  }

  get acknowledged(): readonly SequenceRange[] {
    return this.#opened?.submitter.acknowledged ?? [];
  }

  /**
   * Resolves when the backend is open. Precondition: it is not open yet.
   * @param timeoutMs infinite: waits through all transient failures
   * @throws the signal's reason, BadResource, or the error of opening
   */
  whenOpen(timeoutMs: number, signal?: AbortSignal): Promise<OpenedBackend> {
    return new Promise((resolve, reject) => {
      if (signal?.aborted || this.#closing.signal.aborted) {
        throw signal?.aborted ? signal.reason : new BadResource();
      }
      const leave = (): void => {
        this.#waiters.delete(waiter);
        cancelTimer?.();
        unsubscribe?.();
      };
      const waiter: Waiter = {
        timeoutMs,
        deadlineAtMs: SYSTEM_CLOCK.nowMs() + timeoutMs,
        proceed: (opened) => {
          leave();
          resolve(opened);
        },
        fail: (error) => {
          leave();
          reject(error);
        },
      };
      const cancelTimer = Number.isFinite(timeoutMs)
        ? SYSTEM_CLOCK.callAfter(timeoutMs, () => this.#expire(waiter))
        : undefined;
      const unsubscribe = signal && onAbort(signal, () => waiter.fail(signal.reason));
      this.#waiters.add(waiter);
      if (this.#opening === undefined) {
        void this.#openForWaiters();
      }
    });
  }

  submit(operation: Operation, signal?: AbortSignal, report?: SubmitReport): Promise<Outcome> {
    return (
      this.#opened?.submitter.submit(operation, signal, report) ??
      Promise.resolve(failedOutcome("closed", "the client has not been opened"))
    );
  }

  pause(durationMs: number, signal: AbortSignal): Promise<void> {
    return this.#opened?.submitter.pause?.(durationMs, signal) ?? pause(durationMs, signal, SYSTEM_CLOCK);
  }

  wallNowMs(): number {
    return this.#opened?.submitter.wallNowMs?.() ?? Date.now();
  }

  close(): void {
    this.#closing.abort();
    for (const waiter of this.#waiters) {
      waiter.fail(new BadResource());
    }
    this.#opened?.submitter.close();
  }

  async #openForWaiters(): Promise<void> {
    const { signal } = this.#closing;
    const opening: Opening = { attemptEndsAtMs: 0 };
    this.#opening = opening;
    while (this.#waiters.size > 0) {
      opening.attemptEndsAtMs = SYSTEM_CLOCK.nowMs() + this.#attemptMs;
      try {
        this.#onOpened(await this.#open(signal));
      } catch (error) {
        this.#onFailed(opening, error);
      }
      if (this.#waiters.size > 0) {
        await pause(OPEN_RETRY_MS, signal, SYSTEM_CLOCK);
      }
    }
    this.#opening = undefined;
  }

  #onOpened(opened: OpenedBackend): void {
    if (this.#closing.signal.aborted) {
      opened.submitter.close();
      return;
    }
    this.#opened = opened;
    for (const waiter of this.#waiters) {
      waiter.proceed(opened);
    }
  }

  #onFailed(opening: Opening, error: unknown): void {
    const transient = error instanceof KvorumError && isTransient(error.code) ? error : undefined;
    for (const waiter of this.#waiters) {
      if (transient === undefined) {
        waiter.fail(error);
      } else if (waiter.isOverdue) {
        waiter.fail(timeoutError(waiter, transient));
      }
    }
    if (transient !== undefined) {
      opening.lastFailure = transient;
    }
  }

  /** A first attempt that is about to time out is awaited, because its error says why. */
  #expire(waiter: Waiter): void {
    const { attemptEndsAtMs = 0, lastFailure } = this.#opening ?? {};
    if (lastFailure !== undefined || attemptEndsAtMs > waiter.deadlineAtMs + OPEN_OVERRUN_MS_MAX) {
      waiter.fail(timeoutError(waiter, lastFailure));
    } else {
      waiter.isOverdue = true;
    }
  }
}

function timeoutError({ timeoutMs }: Waiter, cause: KvorumError | undefined): KvorumError {
  if (cause === undefined) {
    return new KvorumError("deadline_exceeded", `the client was still being opened after ${timeoutMs} ms`);
  }
  const { code, message, details, remedy } = cause;
  return new KvorumError(code, `${message}; gave up after ${timeoutMs} ms`, { details, remedy, cause });
}
