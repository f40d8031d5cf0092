// A virtual-time event loop for tests. It models Node's late, 1 ms resolution timers, loop iterations and oversleeping,
// and runs callbacks in the same order as a real loop.
import { createInstantMs } from "@kvorum/base";
import type { AlarmTimers } from "../emulated-wan/alarm.ts";

export interface VirtualTimers extends AlarmTimers {
  /** Runs the loop, timers included, until `atMs`. */
  runUntil(atMs: number): void;
  /** The total time that the thread has slept. */
  readonly nappedMs: number;
  /** Loop iterations so far. */
  readonly iterations: number;
}

interface Task {
  readonly atMs: number;
  readonly callback: () => void;
}

export function createVirtualTimers(options: {
  /** How late a timer fires after its whole ms; 0..1 for a real one. */
  readonly timerLateMs: number;
  /** The duration of a loop iteration. */
  readonly iterationMs: number;
}): VirtualTimers {
  const timers = new Set<Task>();
  const iterations = new Set<Task>();
  let nowMs = 1_000;
  let nappedMs = 0;
  let iterationCount = 0;
  const schedule = (tasks: Set<Task>, task: Task): (() => void) => {
    tasks.add(task);
    return () => tasks.delete(task);
  };
  /** The earliest task. A loop iteration precedes a timer that is not yet due. */
  const takeNext = (untilMs: number): Task | undefined => {
    const [next] = [...iterations, ...timers].filter(({ atMs }) => atMs <= untilMs).sort((a, b) => a.atMs - b.atMs);
    if (next !== undefined) {
      iterationCount += iterations.delete(next) ? 1 : 0;
      timers.delete(next);
    }
    return next;
  };
  return {
    now: () => createInstantMs(nowMs),
    afterMs: (delayMs, callback) =>
      schedule(timers, { atMs: nowMs + Math.floor(delayMs) + options.timerLateMs, callback }),
    nextIteration: (callback) => schedule(iterations, { atMs: nowMs + options.iterationMs, callback }),
    nap: (durationMs) => {
      nowMs += durationMs;
      nappedMs += durationMs;
    },
    runUntil: (untilMs) => {
      for (let task = takeNext(untilMs); task !== undefined; task = takeNext(untilMs)) {
        nowMs = Math.max(nowMs, task.atMs);
        task.callback();
      }
      nowMs = Math.max(nowMs, untilMs);
    },
    get nappedMs() {
      return nappedMs;
    },
    get iterations() {
      return iterationCount;
    },
  };
}
