// Submits data-path operations to the gateway. It counts them, rejects them during shutdown, and retries commits whose
// response was lost, which only this node can do safely.

import { isTransient } from "@kvorum/base";
import type { Versionstamp } from "@kvorum/keyspace";
import type { AtomicWrite, ClientContext, Gateway, Operation, Outcome, TraceContext } from "@kvorum/kv";
import { delay } from "@kvorum/runtime";
import { CommitIds } from "./commit-ids.ts";
import { COMMIT_MS_MAX, RETRY_PAUSE_MS } from "./limits.ts";

export type Caller = Pick<ClientContext, "clientRegion" | "token"> & { readonly trace?: TraceContext | undefined };

type Failure = Extract<Outcome, { readonly kind: "failed" }>;

const STOPPING: Failure = {
  kind: "failed",
  code: "shutting_down",
  message: "the node is shutting down and accepts no new operations",
  leader: null,
};

export class OperationHandler {
  readonly #gateway: Gateway;
  readonly #readApplied: (() => Versionstamp) | undefined;
  readonly #commitIds = new CommitIds();
  readonly #inFlight = new Set<Promise<Outcome>>();
  readonly #onDrain = new Set<(nothing: null) => void>();
  #isDraining = false;

  constructor(gateway: Gateway, readApplied?: () => Versionstamp) {
    this.#gateway = gateway;
    this.#readApplied = readApplied;
  }

  /** Whether the node is shutting down. */
  get isDraining(): boolean {
    return this.#isDraining;
  }

  /** The result of `work`, or null as soon as the node starts draining. */
  async untilDraining<Result>(work: Promise<Result>): Promise<Result | null> {
    // One promise per wait: a pending promise retains the winner of every race it was in.
    const { promise, resolve } = Promise.withResolvers<null>();
    this.#onDrain.add(resolve);
    try {
      return await Promise.race([work, this.#isDraining ? null : promise]);
    } finally {
      this.#onDrain.delete(resolve);
    }
  }

  async submit(asked: Operation, { clientRegion, token, trace }: Caller): Promise<Outcome> {
    if (this.#isDraining) {
      return STOPPING;
    }
    const operation = trace === undefined ? asked : { ...asked, trace };
    const answered = new Promise<Outcome>((resolve) =>
      this.#gateway.submit(operation, { clientRegion, source: "kv-connect", token }, resolve),
    );
    if (operation.kind === "watch") {
      return await answered; // shutdown does not wait for these
    }
    this.#inFlight.add(answered);
    try {
      return await answered;
    } finally {
      this.#inFlight.delete(answered);
    }
  }

  /**
   * Uses a node-generated commit id, so retries are idempotent. Once the outcome is unknown, only a definite result
   * ends the retries: an unreachable leader is not a rejection.
   */
  async commit(write: Omit<AtomicWrite, "commitId">, caller: Caller): Promise<Outcome> {
    const { commitId, finish } = this.#commitIds.issue();
    const giveUpAtMs = performance.now() + COMMIT_MS_MAX;
    const firstSentAfter = this.#readApplied?.();
    let unknown: Failure | null = null;
    for (;;) {
      const timeoutMs = Math.max(1, Math.ceil(giveUpAtMs - performance.now()));
      const commit = { kind: "commit", write: { ...write, commitId }, timeoutMs } as const;
      const outcome: Outcome = await this.submit(
        unknown && firstSentAfter ? { ...commit, firstSentAfter } : commit,
        caller,
      );
      if (outcome.kind === "failed" && outcome.code === "outcome_unknown") {
        unknown = outcome;
      }
      if (unknown === null || !isOpen(outcome)) {
        finish();
        return outcome;
      }
      const isForgotten = outcome.kind === "failed" && outcome.code === "sequence_reused";
      if (isForgotten || performance.now() >= giveUpAtMs || this.#isDraining) {
        finish();
        return unknown;
      }
      await delay(RETRY_PAUSE_MS);
    }
  }

  /** Rejects new operations. Resolves once all accepted ones have completed. */
  async drain(): Promise<void> {
    this.#isDraining = true;
    for (const tell of this.#onDrain) {
      tell(null);
    }
    while (this.#inFlight.size > 0) {
      await Promise.allSettled(this.#inFlight);
    }
  }
}

/** Whether the commit may have been applied despite this outcome. */
function isOpen(outcome: Outcome): boolean {
  return (
    outcome.kind === "failed" &&
    (isTransient(outcome.code) ||
      outcome.code === "unauthenticated" ||
      outcome.code === "disk_full" ||
      outcome.code === "sequence_reused")
  );
}
