// An application's clock on a cluster's time.
//
// A timer fires when the cluster's time reaches it. An application that only sleeps would wait forever, so time skips to the next timer
// after a short real delay. Skipping at once would fire every timeout while the application waits for real I/O.

import { realTime } from "@kvorum/runtime";
import type { EmulatedCluster } from "../simulated/emulated-cluster.ts";
import { ApplicationTimers, type Timer } from "./application-timers.ts";
import { TIMER_SKIP_AFTER_MS } from "./limits.ts";
import type { ApplicationClock } from "./replace-clocks.ts";

/** @param ended cancels the pending timers */
export function createClusterClock(cluster: EmulatedCluster, ended: AbortSignal): ApplicationClock {
  const dueAtMs = new Map<Timer, number>();
  let skipTimer: NodeJS.Timeout | undefined;
  const scheduleSkip = (): void => {
    realTime.clearTimeout(skipTimer);
    const { nowMs } = cluster;
    let nextAtMs = Number.POSITIVE_INFINITY;
    for (const [timer, atMs] of dueAtMs) {
      nextAtMs = timer.hasRef() ? Math.min(nextAtMs, atMs) : nextAtMs;
    }
    if (Number.isFinite(nextAtMs) && !ended.aborted) {
      const skip = (): void => (cluster.nowMs === nowMs ? void cluster.sleepUntil(nextAtMs, ended) : scheduleSkip());
      skipTimer = realTime.setTimeout(skip, Math.max(0, Math.min(nextAtMs - nowMs, TIMER_SKIP_AFTER_MS)));
    }
  };
  const timers = new ApplicationTimers((delayMs, callback, timer) => {
    const atMs = cluster.nowMs + delayMs;
    const cancel = cluster.callAt(atMs, callback);
    dueAtMs.set(timer, atMs);
    return () => {
      dueAtMs.delete(timer);
      cancel();
    };
  }, scheduleSkip);
  ended.addEventListener("abort", () => {
    for (const timer of dueAtMs.keys()) {
      timers.clear(Number(timer));
    }
  });
  const offsetMs = performance.now() - cluster.nowMs;
  return { timers, wallNowMs: () => cluster.wallNowMs, nowMs: () => cluster.nowMs + offsetMs };
}
