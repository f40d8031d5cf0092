// Measures this machine's scheduling delay: how late a sleeping process wakes. In a live run it adds to every step of
// an operation, in every client and datacenter, and is not caused by the cluster.

import { formatMs } from "@kvorum/base";
import type { ClusterClock } from "@kvorum/cluster";
import { DurationHistogram } from "@kvorum/measurements";
import { findCoarseTimerTickMs } from "@kvorum/runtime";
import { BUSY_WAKE_DELAY_MS, BUSY_WAKES_PERCENT, WAKE_INTERVAL_MS } from "../limits.ts";

export class WakeDelays {
  readonly #clock: ClusterClock;
  readonly #delays = new DurationHistogram();

  constructor(clock: ClusterClock) {
    this.#clock = clock;
  }

  /** Why latencies measured meanwhile are unreliable; null if the machine was not busy. */
  get reason(): string | null {
    const delayMs = this.#delays.percentileMs(100 - BUSY_WAKES_PERCENT);
    if (delayMs < BUSY_WAKE_DELAY_MS) {
      return null;
    }
    const tickMs = findCoarseTimerTickMs();
    return tickMs !== null
      ? `this machine's timers have a resolution of ${formatMs(tickMs)}`
      : `this machine was busy (${BUSY_WAKES_PERCENT} % of its timers were ${formatMs(delayMs)} late or more)`;
  }

  /** Sleeps and wakes until `signal` is aborted. */
  async run(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      const dueAtMs = this.#clock.nowMs() + WAKE_INTERVAL_MS;
      await this.#clock.sleepUntil(dueAtMs, signal);
      if (!signal.aborted) {
        this.#delays.record(this.#clock.nowMs() - dueAtMs);
      }
    }
  }
}
