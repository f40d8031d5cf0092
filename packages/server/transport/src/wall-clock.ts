// The production clock: CLOCK_MONOTONIC for durations and lag, the wall clock for leader time.

import { createWallMs, type InstantMs } from "@kvorum/base";
import type { CancelTimer, Clock } from "@kvorum/replica";
import { realTime } from "@kvorum/runtime";
import { monotonicNowMs } from "./monotonic-clock.ts";

/** Node runs a longer timer after 1 ms. This one fires after 24 days, and its owner sets another. */
const TIMER_MS_MAX = 2 ** 31 - 1;

export interface WallClockOptions {
  /** An injected wall-clock offset for tests, in ms. Default: 0. */
  readonly offsetMs?: number;
  /** Whether a pending timer keeps the process alive. Default: true. */
  readonly keepsAlive?: boolean;
  /** Default: the clock that all processes of the machine share, which fake timers stop. */
  readonly now?: () => InstantMs;
}

/** Timers are precise to about 1 ms; `callSoon` runs after input that has already arrived (setImmediate). */
export function createWallClock({
  offsetMs = 0,
  keepsAlive = true,
  now = monotonicNowMs,
}: WallClockOptions = {}): Clock {
  return {
    now,
    wallNow: () => createWallMs(realTime.wallNowMs() + offsetMs),
    callAt(at: InstantMs, callback: () => void): CancelTimer {
      // Node truncates fractions, so the timer would fire early and need a second run.
      const timer = realTime.setTimeout(callback, Math.min(TIMER_MS_MAX, Math.max(0, Math.ceil(at - now()))));
      if (!keepsAlive) {
        timer.unref();
      }
      return () => realTime.clearTimeout(timer);
    },
    callSoon(callback: () => void): void {
      realTime.setImmediate(callback);
    },
  };
}
