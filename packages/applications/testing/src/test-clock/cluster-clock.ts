// An application's clock on a cluster's time. A timer fires when the cluster's time reaches it. An application that only sleeps would
// wait forever, so time skips to the next timer after a short real delay. Skipping at once would fire every timeout while the
// application waits for a socket.
import { type ApplicationClock, ApplicationTimers, type Timer } from "@kvorum/host";
import { realTime } from "@kvorum/runtime";
import { TIMER_SKIP_AFTER_MS } from "./limits.ts";
import type { TestCluster } from "./test-time.ts";
import { findCurrentFetch } from "./tracked-fetch.ts";

/** Real time for which changes of timers are collected before the next one is looked up, which takes linear time. */
const TIMER_PLAN_AFTER_MS = 1;
/**
 * A skip to a distant timer goes in steps: a minute each, or this share of what it has skipped so far. A week then takes about two
 * seconds, while a slow socket costs minutes, and not the day until some cleanup job.
 */
const TIMER_SKIP_STEP = { msMin: 60_000, share: 0.25 } as const;

interface PendingTimer {
  readonly atMs: number;
  /** See Causes. */
  readonly period: number;
}

export class ClusterClock implements ApplicationClock {
  readonly timers: ApplicationTimers;
  /** The timers that were still pending when the clock ended. */
  readonly canceledAtEnd = new WeakSet<object>();
  readonly #cluster: TestCluster;
  readonly #ended: AbortSignal;
  readonly #offsetMs: number;
  readonly #pending = new Map<Timer, PendingTimer>();
  readonly #holds = new Set<{ readonly lastPeriod: number }>();
  #realTimer: NodeJS.Timeout | undefined;
  #isPlanPending = false;
  /** Ends the skip in progress. */
  #skipping: AbortController | undefined;
  /** Since the timers last changed. */
  #skippedMs = 0;

  /** @param ended cancels the pending timers */
  constructor(cluster: TestCluster, ended: AbortSignal) {
    this.#cluster = cluster;
    this.#ended = ended;
    this.#offsetMs = performance.now() - cluster.nowMs;
    this.timers = new ApplicationTimers(
      (delayMs, callback, timer) => this.#callAfter(delayMs, callback, timer),
      () => this.#planSoon(0),
    );
    ended.addEventListener("abort", () => {
      this.#skipping?.abort();
      for (const timer of this.#pending.keys()) {
        this.canceledAtEnd.add(timer);
        this.timers.clear(Number(timer));
      }
      realTime.clearTimeout(this.#realTimer);
    });
  }

  wallNowMs(): number {
    return this.#cluster.wallNowMs;
  }

  nowMs(): number {
    return this.#cluster.nowMs + this.#offsetMs;
  }

  /** Time does not skip to the timers of periods up to `lastPeriod`. @returns a function that ends the hold */
  holdTimers(lastPeriod: number): () => void {
    const hold = { lastPeriod };
    this.#holds.add(hold);
    this.#skipping?.abort();
    this.#planSoon(0);
    return () => {
      this.#holds.delete(hold);
      this.#planSoon(0);
    };
  }

  /** The next skip begins only after its usual delay. */
  endSkip(): void {
    this.#skipping?.abort();
  }

  #callAfter(delayMs: number, callback: () => void, timer: Timer): () => void {
    const { testTime, nowMs } = this.#cluster;
    const pending = { atMs: nowMs + delayMs, period: testTime?.causes.period ?? 0 };
    const fire = (): void => {
      testTime?.causes.resume(pending.period);
      // Its server may now answer a fetch, which a skip to the timer of a later fetch would overtake.
      if (this.#holds.size > 0 && [...this.#holds].some(({ lastPeriod }) => lastPeriod < pending.period)) {
        this.endSkip();
      }
      callback();
    };
    const cancel = this.#cluster.callAt(pending.atMs, fire);
    this.#pending.set(timer, pending);
    const resumeFetch = findCurrentFetch()?.timerStarted(timer);
    return () => {
      this.#pending.delete(timer);
      cancel();
      resumeFetch?.();
    };
  }

  #planSoon(skippedMs: number): void {
    this.#skippedMs = skippedMs;
    if (!this.#isPlanPending && !this.#ended.aborted) {
      this.#isPlanPending = true;
      realTime.clearTimeout(this.#realTimer);
      this.#realTimer = realTime.setTimeout(() => this.#plan(), TIMER_PLAN_AFTER_MS);
    }
  }

  #plan(): void {
    const { testTime, nowMs } = this.#cluster;
    if (testTime?.isTestWaiting === true && this.#pending.size > 0) {
      this.#realTimer = realTime.setTimeout(() => this.#plan(), TIMER_SKIP_AFTER_MS);
      return;
    }
    this.#isPlanPending = false;
    const nextAtMs = this.#findNextAwaitedAtMs();
    if (Number.isFinite(nextAtMs)) {
      const skip = (): void =>
        this.#cluster.nowMs === nowMs && testTime?.isTestWaiting !== true
          ? void this.#skipToward(nextAtMs)
          : this.#planSoon(0);
      this.#realTimer = realTime.setTimeout(skip, Math.max(0, Math.min(nextAtMs - nowMs, TIMER_SKIP_AFTER_MS)));
    }
  }

  #findNextAwaitedAtMs(): number {
    const lastHeldPeriod = [...this.#holds].reduce((last, { lastPeriod }) => Math.max(last, lastPeriod), -1);
    let nextAtMs = Number.POSITIVE_INFINITY;
    for (const [timer, { atMs, period }] of this.#pending) {
      nextAtMs = atMs < nextAtMs && period > lastHeldPeriod && timer.hasRef() ? atMs : nextAtMs;
    }
    return nextAtMs;
  }

  async #skipToward(nextAtMs: number): Promise<void> {
    const cluster = this.#cluster;
    const skippedMs = this.#skippedMs;
    const stepMs = Math.max(TIMER_SKIP_STEP.msMin, skippedMs * TIMER_SKIP_STEP.share);
    const atMs = Math.min(nextAtMs, cluster.nowMs + stepMs);
    this.#skipping?.abort();
    const skipping = new AbortController();
    this.#skipping = skipping;
    await (cluster.testTime?.skipUntil(atMs, skipping) ?? cluster.sleepUntil(atMs, skipping.signal));
    if (skipping.signal.aborted) {
      this.#planSoon(0);
    } else if (atMs < nextAtMs) {
      this.#planSoon(skippedMs + stepMs);
    }
  }
}
