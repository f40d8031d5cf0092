// How late this machine lets a process run that has slept: the time that every client and every datacenter of a live run loses in
// addition, at each step of an operation. Nobody but the machine is to blame for it.
import type { ClusterClock } from "@kvorum/cluster";
import { formatMs } from "@kvorum/drawing";
import { DurationHistogram } from "@kvorum/measurements";
import { findCoarseTimerTickMs } from "@kvorum/runtime";
import { BUSY_WAKE_DELAY_MS, BUSY_WAKES_PERCENT, WAKE_INTERVAL_MS } from "../limits.ts";

export class WakeDelays {
  readonly #clock: ClusterClock;
  readonly #delays = new DurationHistogram();

  constructor(clock: ClusterClock) {
    this.#clock = clock;
  }

  /** Why times that were measured meanwhile are not the cluster's own; null: the machine had time for it. */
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
