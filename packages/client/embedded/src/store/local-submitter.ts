// The Kv API's port over an in-process replica. A direct call cannot lose a response, so nothing is retried, and a
// commit needs no commit id or deduplication record in the log.
//
// The submitter keeps the process alive only while an operation is in flight: as in Deno, an idle program exits even without
// close().

import { type ClientId, type DatacenterId, type ErrorCode, KvorumError } from "@kvorum/base";
import { failedOutcome, type Gateway, type Operation, type Outcome } from "@kvorum/kv";
import { realTime } from "@kvorum/runtime";
import type { Submitter } from "@kvorum/sdk";
import { pause, SYSTEM_CLOCK } from "@kvorum/sdk/remote";
import { LOCAL_REGION } from "../limits.ts";
import { InFlightSet } from "./in-flight-set.ts";
import { LOCAL_DATACENTER } from "./local-replica.ts";

/** The maximum timer interval, in ms. The keep-alive timer fires every 24 days and does nothing. */
const KEEP_ALIVE_INTERVAL_MS = 2_147_483_647;

export interface LocalSubmitterOptions {
  readonly clientId: ClientId;
  readonly gateway: Gateway;
  /** Called once, by close(). */
  readonly onClose: () => void;
}

interface Open {
  readonly operation: Operation;
  readonly answer: (outcome: Outcome) => void;
}

/** Why operations are no longer accepted. */
interface End {
  readonly code: ErrorCode;
  readonly message: string;
}

export class LocalSubmitter implements Submitter {
  readonly clientId: ClientId;
  readonly #options: LocalSubmitterOptions;
  readonly #open = new InFlightSet<Open>();
  readonly #keepAlive: NodeJS.Timeout;
  #end: End | null = null;
  #closed = false;

  constructor(options: LocalSubmitterOptions) {
    this.clientId = options.clientId;
    this.#options = options;
    this.#keepAlive = realTime.setInterval(() => undefined, KEEP_ALIVE_INTERVAL_MS).unref();
  }

  get connectedDatacenter(): DatacenterId | null {
    return this.#end === null ? LOCAL_DATACENTER : null;
  }

  submit(operation: Operation, signal?: AbortSignal): Promise<Outcome> {
    if (this.#end !== null) {
      return Promise.resolve(failedOutcome(this.#end.code, this.#end.message));
    }
    return new Promise((resolve) => {
      const open: Open = { operation, answer: resolve };
      this.#begin(open);
      const abort = (): void => this.#answer(open, failedOutcome("closed", "the caller has cancelled it"));
      signal?.addEventListener("abort", abort);
      const context = { clientRegion: LOCAL_REGION, isConnected: () => this.#open.has(open) };
      this.#options.gateway.submit(operation, context, (outcome) => {
        signal?.removeEventListener("abort", abort);
        this.#answer(open, outcome);
      });
    });
  }

  pause(durationMs: number, signal: AbortSignal): Promise<void> {
    return pause(durationMs, signal, SYSTEM_CLOCK);
  }

  /** Called when the replica has stopped on a fatal error. */
  fail(error: unknown): void {
    const { code, message } = KvorumError.from(error);
    this.#giveUp({ code, message });
  }

  close(): void {
    if (!this.#closed) {
      this.#closed = true;
      this.#giveUp({ code: "closed", message: "the store was closed" });
      realTime.clearInterval(this.#keepAlive);
      this.#options.onClose();
    }
  }

  #begin(open: Open): void {
    if (this.#open.size === 0) {
      this.#keepAlive.ref();
    }
    this.#open.add(open);
  }

  #answer(open: Open, outcome: Outcome): void {
    if (this.#open.delete(open) && this.#open.size === 0) {
      this.#keepAlive.unref();
    }
    open.answer(outcome);
  }

  /** In-flight writes may be in the log, and reappear at the next start. */
  #giveUp(end: End): void {
    this.#end ??= end;
    for (const open of this.#open.toArray()) {
      const isUnknown = open.operation.kind === "commit" || open.operation.kind === "drop_database";
      const what = `${open.operation.kind} in flight: ${end.message}`;
      this.#answer(open, failedOutcome(isUnknown ? "outcome_unknown" : end.code, what));
    }
  }
}
