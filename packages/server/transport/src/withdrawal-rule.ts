// Decides whether the messages of a take may be withdrawn if their listener is blocked (held-messages.ts).
//
// Withdrawal is meant for a suspended listener. But a listener whose handlers compute most of the time looks the same whenever a message
// arrives, and would lose every message. Only that listener polls again after a withdrawal, so the messages of its next take are kept for
// it. This does not apply if that take waited longer than a lease: the withdrawn message would have been due by then, and the listener
// may have been suspended since.
import { type Delivery, QUEUE_LEASE_MS } from "@kvorum/kv";
import { WITHDRAWAL_EXPIRIES_MAX } from "./limits.ts";

/** One per listener's connection. */
export class WithdrawalRule {
  #hasWithdrawnSinceTake = false;

  noteWithdrawal(): void {
    this.#hasWithdrawnSinceTake = true;
  }

  /** Call once for each answered take. @param waitedMs how long the take waited for its messages */
  noteTake(deliveries: readonly Delivery[], waitedMs: number): "withdrawable" | "kept" {
    const followsWithdrawal = this.#hasWithdrawnSinceTake && waitedMs <= QUEUE_LEASE_MS;
    this.#hasWithdrawnSinceTake = false;
    const hasExpiredOften = deliveries.some(({ attempt }) => (attempt?.expiries ?? 0) >= WITHDRAWAL_EXPIRIES_MAX);
    return followsWithdrawal || hasExpiredOften || deliveries.length === 0 ? "kept" : "withdrawable";
  }
}
