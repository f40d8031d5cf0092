// Selects the recipients of thrifty heartbeat rounds: the followers that were first to echo a recent broadcast.
// Every round is confirmed by the same rule (heartbeat-rounds.ts), so this selection affects latency and never safety.
import type { DatacenterId, InstantMs } from "@kvorum/base";
import type { Configuration } from "./configuration.ts";
import { READ_BROADCAST_INTERVAL_MS } from "./limits.ts";
import { majorityValue } from "./quorum.ts";

/** Mutable; owned by HeartbeatRounds. */
export class ThriftySelection {
  /** The broadcast whose echoes select the followers. */
  #round = 0;
  #expiresAtMs = Number.NEGATIVE_INFINITY;
  /** The followers whose echoes confirmed that broadcast, or have arrived so far. */
  readonly #fastest = new Set<DatacenterId>();

  /** The selected followers; undefined if the selection has expired, or they are no quorum of `configuration`. */
  findQuorum(now: InstantMs, configuration: Configuration, self: DatacenterId): ReadonlySet<DatacenterId> | undefined {
    const isAsked = (voter: DatacenterId): number => (voter === self || this.#fastest.has(voter) ? 1 : 0);
    return now < this.#expiresAtMs && majorityValue(configuration, isAsked) === 1 ? this.#fastest : undefined;
  }

  /** The first round after the expiry is a broadcast, and starts a new selection. */
  recordRound(round: number, now: InstantMs): void {
    if (now >= this.#expiresAtMs) {
      this.#round = round;
      this.#expiresAtMs = now + READ_BROADCAST_INTERVAL_MS;
      this.#fastest.clear();
    }
  }

  /** A follower is selected only if it echoes the broadcast before a majority has. */
  recordEcho(from: DatacenterId, round: number, oldestUnconfirmedRound: number): void {
    if (oldestUnconfirmedRound <= this.#round && this.#round <= round) {
      this.#fastest.add(from);
    }
  }

  expire(): void {
    this.#expiresAtMs = Number.NEGATIVE_INFINITY;
  }
}
