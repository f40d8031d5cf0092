// The states of a Kv handle, and the work that a graceful close waits for.
//
//          closeGracefully()            no handler runs             no call is in flight
//   open ───────────────────▶ draining ─────────────────▶ closing ──────────────────────▶ closed
//
// A draining handle takes no messages, but accepts calls: they may be those of a running handler. A closing one refuses calls, and its
// watches have ended. close() leads from any state to `closed`. The work of a session also counts for the handle that openKv() returned,
// whose state also applies to the session. That handle keeps no list of its sessions, since a server creates one per request.
//
// A handler that awaits the close waits for itself. Its call cannot be told from that of a timer or a listener which it has only caused,
// so every call waits. At the deadline, if each running handler has such a call, those calls resolve, and the handlers get one more timeout.
import { counted, KvorumError } from "@kvorum/base";
import { SYSTEM_CLOCK } from "./remote/client-clock.ts";

type Status = "open" | "draining" | "closing" | "closed";

export interface CloseDeadline {
  readonly timeoutMs: number;
  /** If false, it applies only to queue handlers, and each call keeps its own timeout. */
  readonly abandonsCalls: boolean;
  /** Sleeps on the backend's clock. */
  readonly pause: (durationMs: number, signal: AbortSignal) => Promise<void>;
  /** See `Submitter.suspendTimeDuring`. */
  readonly suspendTimeDuring: (work: Promise<void>) => void;
  /** See `Submitter.demandTime`. */
  readonly demandTime: (signal: AbortSignal) => void;
}

/** One call of a queue handler. */
export interface HandlerRun {
  /** A close that waits for it was called in its asynchronous context, and something awaits the result. */
  mayAwaitClose: boolean;
}

// Not an import, because the playground runs this in a browser.
const asyncHooks = globalThis.process?.getBuiltinModule?.("node:async_hooks");
const HANDLER_RUNS = asyncHooks && new asyncHooks.AsyncLocalStorage<HandlerRun>();

/** Calls a queue handler so that closeGracefully() finds it in the context of its caller, also after an `await`. */
export function runHandler(run: HandlerRun, handle: () => unknown): unknown {
  return HANDLER_RUNS === undefined ? handle() : HANDLER_RUNS.run(run, handle);
}

export class HandleLifecycle {
  /** Undefined: this handle is the client's own. */
  readonly #client: HandleLifecycle | undefined;
  readonly #release: () => void;
  readonly #draining = new AbortController();
  readonly #closing = new AbortController();
  #status: Status = "open";
  #calls = 0;
  /** Queue messages from their delivery until their acknowledgement. */
  #handlers = 0;
  /** The handlers that have not returned yet. Created on demand, like the next field, because most sessions have none. */
  #runs: Set<HandlerRun> | undefined;
  /** Resolved when the handlers that may await the close are allowed to continue. */
  #resumption: PromiseWithResolvers<void> | undefined;
  #gracefulClose: Promise<void> | undefined;
  #onClosed: (() => void) | undefined;
  /** Called when a handler returns or awaits the close. Set only while a close waits for its deadline. */
  #onRunsChanged: (() => void) | undefined;
  /** Why a graceful close is incomplete. */
  #failure: KvorumError | undefined;

  /** @param release called once, when the handle is closed. @param origin that of the handle from which this one is derived */
  constructor(release: () => void, origin?: HandleLifecycle) {
    this.#release = release;
    this.#client = origin && (origin.#client ?? origin);
  }

  /** Whether this handle accepts calls, regardless of its client. */
  get isOpen(): boolean {
    return this.#status === "open" || this.#status === "draining";
  }

  get acceptsCalls(): boolean {
    return this.isOpen && (this.#client?.isOpen ?? true);
  }

  /** Whether this handle is closed, regardless of its client. */
  get hasEnded(): boolean {
    return this.#status === "closed";
  }

  /** Whether the calls that it has accepted are abandoned too. */
  get isClosed(): boolean {
    return this.#status === "closed" || (this.#client?.isClosed ?? false);
  }

  /** One of them is aborted when listeners must take no more messages. */
  get drainingSignals(): readonly AbortSignal[] {
    return [this.#draining.signal, ...(this.#client?.drainingSignals ?? [])];
  }

  /** One of them is aborted when calls are refused. */
  get closingSignals(): readonly AbortSignal[] {
    return [this.#closing.signal, ...(this.#client?.closingSignals ?? [])];
  }

  /** Delays a graceful close until `call` settles. */
  trackCall<T>(call: Promise<T>): Promise<T> {
    this.#count(1, 0);
    call.then(this.#onCallSettled, this.#onCallSettled);
    return call;
  }

  handlerStarted(): HandlerRun {
    const run: HandlerRun = { mayAwaitClose: false };
    for (const owner of [this, this.#client ?? this]) {
      owner.#runs = (owner.#runs ?? new Set()).add(run);
    }
    this.#count(0, 1);
    return run;
  }

  /** Its message is not acknowledged yet. */
  handlerReturned(run: HandlerRun): void {
    for (const owner of [this, this.#client ?? this]) {
      owner.#runs?.delete(run);
      owner.#onRunsChanged?.();
    }
  }

  handlerEnded(): void {
    this.#count(0, -1);
  }

  /** The result may be ignored: its rejection is never reported as unhandled. */
  closeGracefully(deadline: CloseDeadline): Promise<void> {
    if (this.#gracefulClose === undefined) {
      this.#gracefulClose = this.#drain(deadline);
      this.#gracefulClose.catch(() => undefined);
    }
    const caller = HANDLER_RUNS?.getStore();
    if (caller === undefined || this.#runs?.has(caller) !== true) {
      return this.#gracefulClose;
    }
    const closed = this.#gracefulClose;
    // A handler that has returned by then did not await it, and the code that does may exit the process next.
    const resumed = this.#provideResumption().promise.then(() => (this.#runs?.has(caller) ? undefined : closed));
    const result = Promise.race([closed, resumed]);
    return AwaitedPromise.of(result, () => {
      caller.mayAwaitClose = true;
      this.#onRunsChanged?.();
    });
  }

  /** Abandons running handlers, but not the calls in flight. */
  closeAfterCalls(): void {
    if (this.isOpen) {
      this.#refuseCalls();
      this.#advance();
    }
  }

  close(): void {
    if (this.#status === "closed") {
      return;
    }
    if (this.#onClosed !== undefined && this.#calls + this.#handlers > 0) {
      this.#failure ??= new KvorumError("closed", `close() interrupted closeGracefully() with ${this.#describeWork()}`);
    }
    this.#refuseCalls();
    this.#end();
  }

  #provideResumption(): PromiseWithResolvers<void> {
    this.#resumption ??= Promise.withResolvers();
    return this.#resumption;
  }

  async #drain(deadline: CloseDeadline): Promise<void> {
    if (this.#status === "open") {
      this.#status = "draining";
      this.#draining.abort();
      this.#advance();
    }
    if (this.#status === "closed") {
      return;
    }
    const ended = new AbortController();
    if (deadline.abandonsCalls || this.#status === "draining") {
      void this.#enforce(deadline, ended.signal);
    }
    await new Promise<void>((resolve) => {
      this.#onClosed = resolve;
    });
    ended.abort();
    // The program may exit next, so the callers of the last calls see their results first. Reporting an unhandled rejection takes an
    // iteration of the event loop, during which a virtual clock would otherwise run ahead.
    const iteration = new Promise<void>((resolve) => SYSTEM_CLOCK.callSoon(resolve));
    deadline.suspendTimeDuring(iteration);
    await iteration;
    if (this.#failure !== undefined) {
      throw this.#failure;
    }
  }

  get #mayWaitForItself(): boolean {
    const runs = [...(this.#runs ?? [])];
    return this.#status === "draining" && runs.length > 0 && runs.every(({ mayAwaitClose }) => mayAwaitClose);
  }

  async #enforce({ timeoutMs, abandonsCalls, pause, demandTime }: CloseDeadline, ended: AbortSignal): Promise<void> {
    // If only the deadline can end the wait, nothing else would advance a virtual clock.
    const due = new AbortController();
    this.#onRunsChanged = () => {
      if (this.#mayWaitForItself) {
        this.#onRunsChanged = undefined;
        demandTime(due.signal);
      }
    };
    await pause(timeoutMs, ended);
    this.#onRunsChanged = undefined;
    due.abort();
    if (this.#mayWaitForItself) {
      this.#provideResumption().resolve();
      await pause(timeoutMs, ended);
    }
    this.#expire(timeoutMs, abandonsCalls);
  }

  #expire(timeoutMs: number, abandonsCalls: boolean): void {
    if (this.#status === "closed" || (this.#status === "closing" && !abandonsCalls)) {
      return;
    }
    this.#failure = new KvorumError(
      "deadline_exceeded",
      `closeGracefully() did not complete within ${timeoutMs} ms, with ${this.#describeWork()}; unacknowledged messages will be redelivered`,
      {
        remedy:
          "pass a timeoutMs that is longer than your slowest queue handler, and check that the cluster is reachable",
      },
    );
    if (abandonsCalls) {
      this.close();
    } else {
      this.closeAfterCalls();
    }
  }

  readonly #onCallSettled = (): void => this.#count(-1, 0);

  #count(calls: number, handlers: number): void {
    this.#calls += calls;
    this.#handlers += handlers;
    this.#advance();
    if (this.#client !== undefined) {
      this.#client.#count(calls, handlers);
    }
  }

  #advance(): void {
    if (this.#status === "draining" && this.#handlers === 0) {
      this.#refuseCalls();
    }
    if (this.#status === "closing" && this.#calls === 0) {
      this.#end();
    }
  }

  #refuseCalls(): void {
    this.#status = "closing";
    this.#draining.abort();
    this.#closing.abort();
  }

  #end(): void {
    this.#status = "closed";
    this.#onClosed?.();
    this.#release();
  }

  #describeWork(): string {
    return `${counted(this.#handlers, "queue message")} not yet acknowledged and ${counted(this.#calls, "call")} in flight`;
  }
}

/** Reports that it is awaited. `await` calls `then` on an instance of a subclass, but not on a plain promise. */
class AwaitedPromise extends Promise<undefined> {
  static override readonly [Symbol.species] = Promise;
  #onAwaited = (): void => undefined;

  /** Its rejection is never reported as unhandled. */
  static of(result: Promise<void>, onAwaited: () => void): Promise<void> {
    const promise = new AwaitedPromise((resolve) => resolve(result as Promise<undefined>));
    promise.catch(() => undefined);
    promise.#onAwaited = onAwaited;
    return promise;
  }

  // biome-ignore lint/suspicious/noThenProperty: it is a promise
  override then<T = void, U = never>(
    onFulfilled?: ((value: undefined) => T | PromiseLike<T>) | null,
    onRejected?: ((reason: unknown) => U | PromiseLike<U>) | null,
  ): Promise<T | U> {
    this.#onAwaited();
    return super.then(onFulfilled, onRejected);
  }
}
