// Admission control in front of the gateway: validates operations and counts those in flight. On shutdown it rejects
// new ones and lets accepted ones finish. Watches and takes fail immediately, so that their clients continue on another
// node. Messages that such a take still receives are redelivered.
import { KvorumError } from "@kvorum/base";
import {
  type ClientContext,
  type Gateway,
  isLongPoll,
  type Operation,
  type Outcome,
  validateOperation,
} from "@kvorum/kv";

const SHUTTING_DOWN: Outcome = {
  kind: "failed",
  code: "shutting_down",
  message: "the node is shutting down and accepts no new operations",
  leader: null,
};

/** Called for an operation that failed before reaching the gateway. */
export type OnRejected = (operation: Operation, outcome: Outcome) => void;

export class OperationIntake {
  readonly onRejected: OnRejected | undefined;
  readonly #gateway: Gateway;
  /** One callback per pending watch or take, which fails it with SHUTTING_DOWN. */
  readonly #waiting = new Set<() => void>();
  #inFlight = 0;
  #draining = false;
  #onIdle: (() => void) | null = null;

  constructor(gateway: Gateway, onRejected?: OnRejected) {
    this.#gateway = gateway;
    this.onRejected = onRejected;
  }

  /** Calls `onOutcome` exactly once. An operation rejected here fails synchronously and has no effect. */
  submit(operation: Operation, context: ClientContext, onOutcome: (outcome: Outcome) => void): void {
    const refusal = this.#refusalOf(operation);
    if (refusal !== null) {
      this.onRejected?.(operation, refusal);
      onOutcome(refusal);
      return;
    }
    this.#inFlight += 1;
    if (isLongPoll(operation)) {
      this.#submitWaiting(operation, context, onOutcome);
    } else {
      this.#gateway.submit(operation, context, (outcome) => this.#settle(outcome, onOutcome));
    }
  }

  /** Rejects new operations. Resolves once all accepted ones have completed. */
  drain(): Promise<void> {
    this.#draining = true;
    for (const giveUp of this.#waiting) {
      giveUp();
    }
    return new Promise((resolve) => {
      this.#onIdle = resolve;
      if (this.#inFlight === 0) {
        resolve();
      }
    });
  }

  #submitWaiting(operation: Operation, context: ClientContext, onOutcome: (outcome: Outcome) => void): void {
    const settle = (outcome: Outcome): void => {
      if (this.#waiting.delete(giveUp)) {
        this.#settle(outcome, onOutcome);
      }
    };
    const giveUp = (): void => settle(SHUTTING_DOWN);
    this.#waiting.add(giveUp);
    this.#gateway.submit(operation, context, settle);
  }

  #settle(outcome: Outcome, onOutcome: (outcome: Outcome) => void): void {
    this.#inFlight -= 1;
    onOutcome(outcome);
    if (this.#inFlight === 0) {
      this.#onIdle?.();
    }
  }

  #refusalOf(operation: Operation): Outcome | null {
    if (this.#draining) {
      return SHUTTING_DOWN;
    }
    try {
      validateOperation(operation);
      return null;
    } catch (error) {
      const { code, message } = KvorumError.from(error);
      return { kind: "failed", code, message, leader: null };
    }
  }
}
