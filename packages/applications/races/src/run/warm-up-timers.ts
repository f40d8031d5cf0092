// The timers of a request that warms the application up. They run on real time, and would otherwise fire during some later run.

import { type ApplicationClock, ApplicationTimers } from "@kvorum/host";
import { nextIteration, realTime } from "@kvorum/runtime";
import { LATE_TIMER_DELAY_MS_MAX, LATE_TIMERS_MAX } from "../limits.ts";

let current: ApplicationClock["timers"] | undefined;

/** Undefined outside withTimersFlushed(). */
export function findWarmUpTimers(): ApplicationClock["timers"] | undefined {
  return current;
}

/** Fires the timeouts that `work` leaves behind at once, as a run does after a response. Intervals stay as they are. */
export async function withTimersFlushed(work: () => Promise<unknown>): Promise<void> {
  const pending = new Set<() => void>();
  const timers = new ApplicationTimers((delayMs, callback) => {
    const timer = realTime.setTimeout(callback, delayMs);
    pending.add(callback);
    return () => {
      realTime.clearTimeout(timer);
      pending.delete(callback);
    };
  });
  const flush = async (): Promise<void> => {
    await nextIteration();
    for (const callback of [...pending]) {
      callback();
    }
    await nextIteration();
  };
  const own: ApplicationClock["timers"] = {
    start: (kind, callback, delayMs) =>
      kind === "timeout" && delayMs <= LATE_TIMER_DELAY_MS_MAX ? timers.start(kind, callback, delayMs) : undefined,
    clear: (id) => timers.clear(id),
  };
  current = own;
  try {
    await work();
    for (let i = 0; i === 0 || (i < LATE_TIMERS_MAX && pending.size > 0); i++) {
      await flush();
    }
  } finally {
    current = current === own ? undefined : current;
  }
}
