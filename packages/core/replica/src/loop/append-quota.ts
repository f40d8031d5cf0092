// Limits the appends that a follower accepts when only its disk reserve is left. To Raft, the rest look like lost
// messages.
//
// It accepts what a new leader must commit before it can serve strong reads, and the few writes that were in flight.
import type { Term } from "@kvorum/base";
import type { Append } from "@kvorum/raft";
import { APPEND_QUOTA_BYTES } from "../limits.ts";
import type { DiskCapacity } from "../ports/disk-capacity.ts";

export class AppendQuota {
  readonly #capacity: DiskCapacity;
  #term: Term | null = null;
  /**
   * Remaining budget for that term's writes. If negative, all its appends are dropped, even empty ones, whose responses
   * would make the leader resend everything.
   */
  #leftBytes = 0;

  constructor(capacity: DiskCapacity) {
    this.#capacity = capacity;
  }

  takes({ term, entries, commitIndex }: Append): boolean {
    if (!this.#capacity.isExhausted) {
      this.#term = null;
      return true;
    }
    if (term !== this.#term) {
      this.#term = term;
      this.#leftBytes = APPEND_QUOTA_BYTES;
    }
    for (const entry of entries) {
      const isNeeded = entry.index > commitIndex && (entry.term < term || entry.kind !== "commands");
      this.#leftBytes -= isNeeded ? 0 : entry.frame.length;
    }
    return this.#leftBytes >= 0;
  }
}
