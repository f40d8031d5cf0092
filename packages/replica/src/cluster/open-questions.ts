// What this replica has asked other datacenters and waits for, in its present part in the cluster. Whatever answers nothing of it is
// dropped, of whatever kind it is and whatever it says: it is meant for what this replica was when it asked.
import type { DatacenterId, InstantMs } from "@kvorum/base";
import { QUESTIONS_OPEN_MAX } from "../limits.ts";

/**
 * `entries`: a learner follows a source. `announcement`: a voter without a leader asks what it has missed. `snapshot`: a follower whose leader's
 * log does not reach back asks for its state.
 */
export type Purpose = "entries" | "announcement" | "snapshot";

export class OpenQuestions {
  /** By number, in the order in which they were asked. Bounded by QUESTIONS_OPEN_MAX. */
  readonly #open = new Map<number, { readonly to: DatacenterId; readonly purpose: Purpose }>();
  #next: number;

  constructor(now: InstantMs) {
    // Distinct across restarts: an answer to an earlier process answers nothing of this one's.
    this.#next = Math.floor(now * 1000) % 2 ** 31;
  }

  /** @returns the number that the question carries, and each of its answers */
  ask(to: DatacenterId, purpose: Purpose): number {
    const number = this.#next++;
    this.#open.set(number, { to, purpose });
    const [oldest] = this.#open.keys();
    if (this.#open.size > QUESTIONS_OPEN_MAX && oldest !== undefined) {
      this.#open.delete(oldest);
    }
    return number;
  }

  /** What for the question was asked that a message answers; null when nobody waits for it. */
  purposeOf(from: DatacenterId, { subscription }: { readonly subscription: number }): Purpose | null {
    const question = this.#open.get(subscription);
    return question?.to === from ? question.purpose : null;
  }

  close(number: number): void {
    this.#open.delete(number);
  }

  /** This replica has become something else. */
  closeAll(): void {
    this.#open.clear();
  }
}
