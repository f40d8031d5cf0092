// Suspends a test's clock for a worker, which may be in an endless loop that only a timer of the test ends. After a limit, the clock
// therefore follows real time. A timer then fires no earlier in the computation than it would in production.
import { type RealWork, WORKER_WAIT_MS_MAX } from "@kvorum/host";
import { realTime } from "@kvorum/runtime";
import type { ClusterClock } from "./cluster-clock.ts";
import { WORKER_SUSPENSION_MS_MAX } from "./limits.ts";
import type { TestCluster } from "./test-time.ts";

/** The steps in which the clock follows real time while a worker computes for long. */
const WORKER_PACE_STEP_MS = 20;
/** A worker's work is tracked again after each of its events. */
const STARTS = new WeakMap<RealWork, { readonly realAtMs: number; readonly clockAtMs: number }>();

/**
 * @param onOvertaken a wait ends while the worker is busy. It cannot wait longer, since the test may be about to terminate the worker
 * @returns a function to call when the worker has an event or is idle
 */
export function suspendForWorker(
  work: RealWork,
  cluster: TestCluster,
  clock: ClusterClock,
  onOvertaken: () => void,
): () => void {
  const start = STARTS.getOrInsertComputed(work, () => ({ realAtMs: realTime.nowMs(), clockAtMs: cluster.nowMs }));
  let endStep = (): void => {};
  const suspend = (durationMs: number, endHold?: () => void): void => {
    const { promise, resolve } = Promise.withResolvers<void>();
    const timer = realTime.setTimeout(() => {
      endStep();
      continueAtRealPace();
    }, durationMs);
    void cluster.suspendDuring(promise);
    endStep = () => {
      realTime.clearTimeout(timer);
      endHold?.();
      resolve();
    };
  };
  const continueAtRealPace = (): void => {
    const elapsedMs = realTime.nowMs() - start.realAtMs;
    if (elapsedMs < WORKER_SUSPENSION_MS_MAX) {
      suspend(WORKER_SUSPENSION_MS_MAX - elapsedMs, clock.holdTimers(Number.POSITIVE_INFINITY));
    } else if (elapsedMs < WORKER_WAIT_MS_MAX) {
      cluster.testTime?.waitEndListeners.add(onOvertaken);
      endStep =
        cluster.testTime?.clock.callAt(start.clockAtMs + elapsedMs, () => suspend(WORKER_PACE_STEP_MS)) ?? endStep;
    }
  };
  continueAtRealPace();
  return () => {
    cluster.testTime?.waitEndListeners.delete(onOvertaken);
    endStep();
    // It would continue to a timeout that the worker's answer clears.
    clock.endSkip();
  };
}
