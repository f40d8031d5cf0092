// Tracks the activity that needs heartbeats at the full rate: writes, and bounded reads, which need recent age proofs.
// Also tracks reads from this replica, which need every entry without delay.
import type { InstantMs, LogIndex } from "@kvorum/base";
import type { Operation } from "@kvorum/kv";
import { IDLE_AFTER_BOUNDED_READ_MS, IDLE_AFTER_WRITE_MS, UNREAD_AFTER_MS } from "../limits.ts";

export class Activity {
  #lastIndex: LogIndex | null = null;
  #idleFromMs = Number.NEGATIVE_INFINITY;
  #unreadFromMs = Number.NEGATIVE_INFINITY;

  hasRecentRead(now: InstantMs): boolean {
    return now < this.#unreadFromMs;
  }

  isIdle(now: InstantMs): boolean {
    return now >= this.#idleFromMs;
  }

  observeLog(lastIndex: LogIndex, now: InstantMs): void {
    if (lastIndex !== this.#lastIndex) {
      this.#lastIndex = lastIndex;
      this.#idleFromMs = Math.max(this.#idleFromMs, now + IDLE_AFTER_WRITE_MS);
    }
  }

  observeOperation(operation: Operation, now: InstantMs): void {
    if (operation.kind === "read" || operation.kind === "watch") {
      const { level } = operation.consistency;
      this.#unreadFromMs = level === "strong" ? this.#unreadFromMs : now + UNREAD_AFTER_MS;
      this.#idleFromMs = level === "bounded" ? now + IDLE_AFTER_BOUNDED_READ_MS : this.#idleFromMs;
    }
  }
}
