// The clock of a replica embedded in an application, with timers that do not keep the process alive. No input comes from a network,
// so a replica step can run as a microtask without waiting for the event loop: operations submitted in the same tick are already
// queued by then.
//
// The replica cannot run while the application blocks the thread, as at a breakpoint. Its monotonic time stands still meanwhile, so
// that no operation times out for that reason. Expiry and queues use wall time, which continues.
import { createInstantMs, createWallMs, type InstantMs } from "@kvorum/base";
import type { Clock } from "@kvorum/replica";
import { realTime } from "@kvorum/runtime";
import { createWallClock } from "@kvorum/transport";
import { CALLBACK_DELAY_MS_MAX, MICROTASK_LONG_RUN_MS_MAX, MICROTASK_RUN_MS_MAX } from "../limits.ts";

/** After the program has blocked the thread, a run of microtasks may last this share of that time, so that a client's operation needs only one run. */
const MICROTASK_RUN_SHARE = 0.05;
const NEVER = Number.POSITIVE_INFINITY;

export interface LocalClock extends Clock {
  /** The event loop has just run, so the next steps need not wait for it. */
  beginRun(): void;
}

/**
 * A loop of awaited reads would run entirely in microtasks and starve the program's timers and sockets, so a step
 * yields to the event loop every MICROTASK_RUN_MS_MAX.
 */
export function createLocalClock(wallNowMs: () => number): LocalClock {
  /** The instants at which the pending timers are due. */
  const timersDue = new Set<{ readonly atMs: number }>();
  let timerDueAtMs = NEVER;
  let stepDueAtMs = NEVER;
  let blockedMs = 0;
  /** In real time: an overdue timer stops the clock, and cannot fire until a step yields. */
  let requestedAtMs = realTime.nowMs();
  let runEndsAtMs = Number.NEGATIVE_INFINITY;
  const beginRun = (): void => {
    const nowMs = realTime.nowMs();
    const shareMs = Math.min(MICROTASK_LONG_RUN_MS_MAX, (nowMs - requestedAtMs) * MICROTASK_RUN_SHARE);
    runEndsAtMs = Math.max(runEndsAtMs, nowMs + Math.max(MICROTASK_RUN_MS_MAX, shareMs));
  };
  /** Stops CALLBACK_DELAY_MS_MAX after a callback was due, until that callback runs. */
  const now = (): InstantMs => {
    const nowMs = realTime.nowMs() - blockedMs;
    const limitedMs = Math.min(nowMs, Math.min(timerDueAtMs, stepDueAtMs) + CALLBACK_DELAY_MS_MAX);
    blockedMs += nowMs - limitedMs;
    return createInstantMs(limitedMs);
  };
  const timers = createWallClock({ keepsAlive: false, now });
  return {
    now,
    beginRun,
    wallNow: () => createWallMs(wallNowMs()),
    callAt(atMs, callback) {
      const due = { atMs: Math.max(atMs, now()) };
      timersDue.add(due);
      timerDueAtMs = Math.min(timerDueAtMs, due.atMs);
      const forget = (): void => {
        now(); // Accounts for the delay so far.
        timersDue.delete(due);
        timerDueAtMs = Math.min(...Array.from(timersDue, (other) => other.atMs));
      };
      const cancel = timers.callAt(atMs, () => {
        forget();
        beginRun();
        callback();
      });
      return () => {
        forget();
        cancel();
      };
    },
    callSoon(callback) {
      const nowMs = now();
      requestedAtMs = nowMs + blockedMs;
      const mayFollow = requestedAtMs < runEndsAtMs;
      stepDueAtMs = Math.min(stepDueAtMs, nowMs);
      const step = (): void => {
        now(); // Accounts for the delay of this step.
        if (!mayFollow) {
          beginRun();
        }
        stepDueAtMs = NEVER;
        callback();
      };
      // Not queueMicrotask, which Jest fakes.
      void (mayFollow ? Promise.resolve().then(step) : realTime.setImmediate(step));
    },
  };
}
