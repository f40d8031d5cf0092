// Which of a listener's deliveries may be withdrawn (held-messages.ts). One that computes most of the time is blocked whenever a message
// arrives, and would never get any. Unlike a suspended listener it asks again, so what it then gets at once is kept for it.
import { type Delivery, QUEUE_LEASE_MS } from "@kvorum/kv";
import { WITHDRAWAL_EXPIRIES_MAX } from "./limits.ts";

export class WithdrawalRule {
  #wasLastWithdrawn = false;

  noteWithdrawal(): void {
    this.#wasLastWithdrawn = true;
  }

  /** Call it once for each take. @param waitedMs for its messages. A withdrawn message is due again within a lease */
  mayWithdraw(deliveries: readonly Delivery[], waitedMs: number): boolean {
    const isKept = this.#wasLastWithdrawn && waitedMs <= QUEUE_LEASE_MS;
    this.#wasLastWithdrawn = false;
    return (
      !isKept &&
      deliveries.length > 0 &&
      deliveries.every(({ attempt }) => (attempt?.expiries ?? 0) < WITHDRAWAL_EXPIRIES_MAX)
    );
  }
}
