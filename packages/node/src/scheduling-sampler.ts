// Samples how long this process waits for a CPU, while a scenario observes it.
//
// A timer is also late when the node itself blocks its event loop, and that is the cluster's latency, not the machine's. So a sample
// is at most the time that the thread has spent in the kernel's run queue since the previous one. Only Linux reports that time.
import { readFileSync } from "node:fs";
import { SCHEDULING_SAMPLE_INTERVAL_MS } from "@kvorum/measurements";
import { UNREAD_SCHEDULING_SAMPLES_MAX } from "./limits.ts";

/** Timers have a resolution of 1 ms, so they are late by half of that on an idle machine. */
const TIMER_ROUNDING_MS = 0.5;

export class SchedulingSampler {
  readonly #readQueuedMs: () => number | null;
  readonly #delaysMs: number[] = [];
  #isRunning = false;

  constructor(readQueuedMs = readRunQueueMs) {
    this.#readQueuedMs = readQueuedMs;
  }

  /** The samples since the previous call. Sampling starts with a call, and stops when the calls do. */
  take(): readonly number[] {
    const delaysMs = this.#delaysMs.splice(0);
    if (this.#isRunning) {
      return delaysMs;
    }
    this.#isRunning = true;
    this.#schedule(this.#readQueuedMs());
    return [];
  }

  #schedule(queuedBeforeMs: number | null): void {
    const dueAtMs = performance.now() + SCHEDULING_SAMPLE_INTERVAL_MS;
    setTimeout(() => {
      const lateMs = Math.max(0, performance.now() - dueAtMs - TIMER_ROUNDING_MS);
      const queuedMs = queuedBeforeMs === null ? null : this.#readQueuedMs();
      this.#delaysMs.push(Math.min(lateMs, (queuedMs ?? Infinity) - (queuedBeforeMs ?? 0)));
      this.#isRunning = this.#delaysMs.length < UNREAD_SCHEDULING_SAMPLES_MAX;
      if (this.#isRunning) {
        this.#schedule(queuedMs);
      }
    }, SCHEDULING_SAMPLE_INTERVAL_MS).unref();
  }
}

/** The total time that the main thread was runnable without running; null where the system does not count it. */
function readRunQueueMs(): number | null {
  try {
    const [runningNs = 0, queuedNs = 0] = readFileSync("/proc/self/schedstat", "utf8").split(" ").map(Number);
    return runningNs > 0 ? queuedNs / 1e6 : null;
  } catch {
    return null;
  }
}
