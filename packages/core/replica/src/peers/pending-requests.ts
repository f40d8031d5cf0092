// This replica's outstanding requests to peers, in its current role. A response that matches none is dropped, whatever
// its kind: it is meant for an earlier role.
import type { DatacenterId, InstantMs } from "@kvorum/base";
import { REQUESTS_PENDING_MAX } from "../limits.ts";

/**
 * `entries`: a learner follows a source. `announcement`: a leaderless voter probes for what it missed. `snapshot`: a
 * follower requests a snapshot because the leader's log is compacted.
 */
export type Purpose = "entries" | "announcement" | "snapshot";

export class PendingRequests {
  /** The unanswered requests by id, in sending order. Bounded by REQUESTS_PENDING_MAX. */
  readonly #open = new Map<number, { readonly to: DatacenterId; readonly purpose: Purpose }>();
  #next: number;

  constructor(now: InstantMs) {
    // Distinct across restarts, so that a response to an earlier process matches no request of this one.
    this.#next = Math.floor(now * 1000) % 2 ** 31;
  }

  /** @returns the request id, which each response carries */
  ask(to: DatacenterId, purpose: Purpose): number {
    const number = this.#next++;
    this.#open.set(number, { to, purpose });
    const [oldest] = this.#open.keys();
    if (this.#open.size > REQUESTS_PENDING_MAX && oldest !== undefined) {
      this.#open.delete(oldest);
    }
    return number;
  }

  /** The purpose of the request that a message answers; null if none is outstanding. */
  purposeOf(from: DatacenterId, { subscription }: { readonly subscription: number }): Purpose | null {
    const request = this.#open.get(subscription);
    return request?.to === from ? request.purpose : null;
  }

  close(number: number): void {
    this.#open.delete(number);
  }

  /** Called on a role change. */
  closeAll(): void {
    this.#open.clear();
  }
}
