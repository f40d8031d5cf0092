// kv.listenQueue(): takes due messages from the database's queue and runs a handler on them concurrently.
//
// Delivery is at least once: a message is removed when its handler has succeeded and the acknowledgement is committed.
// Until then the listener renews its lease with the leader. If renewals stop, after a crash or partition, the message
// is redelivered to this or another listener.
import { assert } from "@kvorum/base";
import { decodeValue } from "@kvorum/keyspace";
import { type Delivery, type Outcome, QUEUE_HANDLERS_MAX, type QueueStep } from "@kvorum/kv";
import { errorFromOutcome } from "./deno-errors.ts";
import type { KvSession } from "./kv-session.ts";
import { POLL_RETRY_MS, QUEUE_KEEP_MS, QUEUE_POLL_MS } from "./limits.ts";
import type { KvCall } from "./observers/observer.ts";
import { isTransientFailure } from "./remote/polling.ts";
import { v8Serializer } from "./values/v8-serializer.ts";

export type QueueHandler = (message: unknown) => unknown;

export class QueueListener {
  readonly #session: KvSession;
  readonly #handler: QueueHandler;
  readonly #call: KvCall;
  readonly #stopSignal: AbortSignal;
  readonly #stopping = new AbortController();
  /** Being handled, or awaiting confirmation of the result. Invariant: at most QUEUE_HANDLERS_MAX. */
  readonly #held = new Set<Delivery>();
  #onPlaceFree: (() => void) | null = null;

  constructor(session: KvSession, handler: QueueHandler) {
    this.#session = session;
    this.#handler = handler;
    this.#call = session.beginCall("listenQueue");
    this.#stopSignal = AbortSignal.any([session.closing, this.#stopping.signal]);
  }

  /** Resolves when the session or its client is closed; rejects on a non-retryable error. */
  async run(): Promise<void> {
    const kept = new AbortController();
    const keeping = this.#continueKeeping(AbortSignal.any([this.#stopSignal, kept.signal]));
    try {
      while (!this.#stopSignal.aborted) {
        await this.#takeSome();
      }
    } finally {
      kept.abort();
      await keeping;
    }
  }

  async #continueKeeping(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      await this.#session.pause(QUEUE_KEEP_MS, signal);
      this.#keep();
    }
  }

  async #takeSome(): Promise<void> {
    const messagesMax = QUEUE_HANDLERS_MAX - this.#held.size;
    if (messagesMax === 0) {
      await this.#placeFree();
      return;
    }
    const outcome = await this.#step({ kind: "take", messagesMax }, QUEUE_POLL_MS);
    if (outcome.kind === "queue") {
      for (const delivery of outcome.deliveries) {
        void this.#deliver(delivery);
      }
    } else if (isClosed(outcome)) {
      this.#stopping.abort();
    } else if (isTransientFailure(outcome)) {
      await this.#session.pause(POLL_RETRY_MS, this.#stopSignal);
    } else {
      throw errorFromOutcome(outcome);
    }
  }

  /** If the handler throws, the message is redelivered according to its backoff schedule. */
  async #deliver(delivery: Delivery): Promise<void> {
    assert(this.#held.size < QUEUE_HANDLERS_MAX, `a handler is free, found ${this.#held.size} busy`);
    this.#held.add(delivery);
    this.#session.bookmarks.saw(delivery.versionstamp); // the session must see the writes committed with the message
    const ok = await this.#isHandled(delivery);
    await this.#finish(delivery, ok);
    this.#held.delete(delivery);
    this.#onPlaceFree?.();
  }

  async #isHandled({ payload }: Delivery): Promise<boolean> {
    const { observer } = this.#session;
    const handle = (): unknown => this.#handler(decodeValue({ encoding: "v8", data: payload }, v8Serializer));
    try {
      await (observer?.message === undefined ? handle() : observer.message(this.#call, handle));
      return true;
    } catch (error) {
      if (!observer?.isExpectedFailure?.(error)) {
        console.error("Exception in queue handler", error); // as in Deno: there is no caller to report to
      }
      return false;
    }
  }

  /** Retries until the result is committed, or the message is left to be redelivered. */
  async #finish({ versionstamp, position, delivery }: Delivery, ok: boolean): Promise<void> {
    const step: QueueStep = { kind: "finish", deliveries: [{ versionstamp, position, delivery, ok }] };
    while (!this.#stopSignal.aborted) {
      const outcome = await this.#step(step, this.#session.timeoutMs);
      const waitsForSpace = outcome.kind === "failed" && outcome.code === "disk_full";
      if (!isTransientFailure(outcome) && !waitsForSpace) {
        return;
      }
      await this.#session.pause(POLL_RETRY_MS, this.#stopSignal);
    }
  }

  /** A renewal is not retried: the next follows soon, and a message whose lease expires is redelivered. */
  #keep(): void {
    if (this.#held.size > 0 && !this.#stopSignal.aborted) {
      const deliveries = [...this.#held].map(({ versionstamp, position, delivery }) => ({
        versionstamp,
        position,
        delivery,
      }));
      void this.#step({ kind: "keep", deliveries }, QUEUE_KEEP_MS);
    }
  }

  #step(step: QueueStep, timeoutMs: number): Promise<Outcome> {
    const { database } = this.#session;
    // Cancelling an acknowledgement would deliver a handled message again.
    const signal = step.kind === "finish" ? undefined : this.#stopSignal;
    return this.#session.submit(this.#call, { kind: "queue", step, timeoutMs, database }, signal);
  }

  async #placeFree(): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>();
    const wake = (): void => resolve();
    this.#onPlaceFree = wake;
    this.#stopSignal.addEventListener("abort", wake);
    await promise;
    this.#stopSignal.removeEventListener("abort", wake);
    this.#onPlaceFree = null;
  }
}

function isClosed(outcome: Outcome): boolean {
  return outcome.kind === "failed" && outcome.code === "closed";
}
