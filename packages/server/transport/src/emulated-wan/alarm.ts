// A timer more precise than Node's, for delays accurate to 0.1 ms.
//
// setTimeout has 1 ms resolution and fires up to 1 ms late. So it covers all but the last millisecond, and the rest is
// spent polling the event loop, which handles pending input first. Spinning would burn a core, and a cluster's seven
// processes share two, so an idle iteration sleeps for up to 0.15 ms (Atomics.wait has the kernel's precision). A busy
// loop never sleeps.
//
// Where timers tick coarsely, as on Windows, the loop spins for the whole last tick: exact, at the cost of CPU time.
//
// Measured on two shared vCPUs with a message every 3 ms: median lateness is 0.02-0.04 ms (setTimeout alone: 0.3 ms).
// The alarm costs about 5% of a core at 330 messages/s on 44 ms links, and 4% on 0.5 ms links (15% without sleeping).
import type { InstantMs } from "@kvorum/base";
import { findCoarseTimerTickMs } from "@kvorum/runtime";
import { monotonicNowMs } from "../monotonic-clock.ts";

export interface Alarm {
  /** Fires once, at `atMs` or up to `EARLY_MS_MAX` earlier, never synchronously. Replaces the previous deadline. */
  set(atMs: number): void;
  clear(): void;
}

/** The alarm's timer functions, replaceable in tests. */
export interface AlarmTimers {
  /** If set, timers and sleeps end only on ticks of this length. */
  readonly coarseTickMs?: number | null;
  now(): InstantMs;
  /** Calls back after whole milliseconds, or somewhat later. */
  afterMs(delayMs: number, callback: () => void): () => void;
  /** Calls back in the next event loop iteration. */
  nextIteration(callback: () => void): () => void;
  /** Blocks the thread for `durationMs` or slightly longer. */
  nap(durationMs: number): void;
}

/** Firing this early counts as on time: it is below the kernel's wake-up precision. */
export const EARLY_MS_MAX = 0.05;

/**
 * How long before the deadline the timer is set. An idle loop is late by less. After other input it can be up to 1 ms
 * late, because of the 1 ms resolution; that is rare, and a larger lead would always cost extra sleeps.
 */
const TIMER_LEAD_MS = 0.2;
/** The longest sleep, which bounds the latency added to incoming input. */
const NAP_MS_MAX = 0.15;
/** The kernel's timer slack (50 us), plus the time to return to the event loop. */
const NAP_LATE_MS = 0.06;
/** A loop iteration longer than this was not idle. */
const IDLE_ITERATION_MS_MAX = 0.05;

export function createSystemTimers(): AlarmTimers {
  const neverNotified = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
  return {
    coarseTickMs: findCoarseTimerTickMs(),
    now: monotonicNowMs,
    afterMs: (delayMs, callback) => {
      const timer = setTimeout(callback, delayMs);
      return () => clearTimeout(timer);
    },
    nextIteration: (callback) => {
      const immediate = setImmediate(callback);
      return () => clearImmediate(immediate);
    },
    nap: (durationMs) => {
      Atomics.wait(neverNotified, 0, 0, durationMs);
    },
  };
}

export function createAlarm({ timers, ring }: { readonly timers: AlarmTimers; readonly ring: () => void }): Alarm {
  let atMs = Number.POSITIVE_INFINITY;
  const { coarseTickMs = null } = timers;
  let cancelWait = (): void => {};

  const check = (iterationBeganAtMs: number | null): void => {
    if (atMs - timers.now() <= EARLY_MS_MAX) {
      atMs = Number.POSITIVE_INFINITY;
      ring();
    } else {
      wait(iterationBeganAtMs);
    }
  };
  const wait = (iterationBeganAtMs: number | null): void => {
    const nowMs = timers.now();
    const timerMs = Math.floor(atMs - nowMs - TIMER_LEAD_MS - (coarseTickMs ?? 0));
    if (timerMs >= 1) {
      cancelWait = timers.afterMs(timerMs, () => check(null));
      return;
    }
    const isLoopIdle = iterationBeganAtMs !== null && nowMs - iterationBeganAtMs <= IDLE_ITERATION_MS_MAX;
    const napMs = Math.min(NAP_MS_MAX, atMs - nowMs - NAP_LATE_MS);
    if (isLoopIdle && napMs > 0 && coarseTickMs === null) {
      timers.nap(napMs);
    }
    const nextIterationAtMs = timers.now();
    cancelWait = timers.nextIteration(() => check(nextIterationAtMs));
  };

  return {
    set: (newAtMs) => {
      cancelWait();
      atMs = newAtMs;
      wait(null);
    },
    clear: () => {
      cancelWait();
      atMs = Number.POSITIVE_INFINITY;
    },
  };
}
