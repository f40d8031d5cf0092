// An application's timers on a cluster's clock.
//
// A timer fires when the cluster's time reaches it. An application that only sleeps would wait forever, so time skips to the next timer
// after a short real delay. Skipping at once would fire every timeout while the application waits for real I/O.
import { AsyncLocalStorage } from "node:async_hooks";
import type { EmulatedCluster } from "@kvorum/cluster/emulated";
import { realTime } from "@kvorum/runtime";
import { TIMER_DELAY_MS_MAX, TIMER_SKIP_AFTER_MS } from "../limits.ts";

/** What applications use of Node's Timeout. */
interface Timer {
  ref(): Timer;
  unref(): Timer;
  hasRef(): boolean;
  refresh(): Timer;
  [Symbol.toPrimitive](): number;
}

/** Negative, so that no real timer has the same id. */
let lastId = 0;

export class VirtualTimers {
  readonly #cluster: EmulatedCluster;
  readonly #ended: AbortSignal;
  readonly #pending = new Map<number, { readonly timer: Timer; readonly atMs: number; readonly cancel: () => void }>();
  #skipTimer: NodeJS.Timeout | undefined;

  /** @param ended cancels the pending timers */
  constructor(cluster: EmulatedCluster, ended: AbortSignal) {
    this.#cluster = cluster;
    this.#ended = ended;
    ended.addEventListener("abort", () => {
      for (const id of this.#pending.keys()) {
        this.clear(id);
      }
    });
  }

  start(kind: "timeout" | "interval", callback: () => void, requestedMs: number): Timer {
    const id = --lastId;
    const delayMs = requestedMs >= 1 && requestedMs <= TIMER_DELAY_MS_MAX ? Math.trunc(requestedMs) : 1;
    let hasRef = true;
    const setRef = (value: boolean): Timer => {
      hasRef = value;
      this.#scheduleSkip();
      return timer;
    };
    const fire = AsyncLocalStorage.bind(() => {
      if (this.clear(id)) {
        if (kind === "interval") {
          refresh();
        }
        callback();
      }
    });
    const refresh = (): Timer => {
      const atMs = this.#cluster.nowMs + delayMs;
      this.#pending.get(id)?.cancel();
      this.#pending.set(id, { timer, atMs, cancel: this.#cluster.callAt(atMs, fire) });
      return setRef(hasRef);
    };
    const timer: Timer = {
      ref: () => setRef(true),
      unref: () => setRef(false),
      hasRef: () => hasRef,
      refresh,
      [Symbol.toPrimitive]: () => id,
    };
    return refresh();
  }

  /** Whether that timer was pending here. */
  clear(id: number): boolean {
    this.#pending.get(id)?.cancel();
    const wasPending = this.#pending.delete(id);
    this.#scheduleSkip();
    return wasPending;
  }

  #scheduleSkip(): void {
    realTime.clearTimeout(this.#skipTimer);
    const { nowMs } = this.#cluster;
    let nextAtMs = Number.POSITIVE_INFINITY;
    for (const { timer, atMs } of this.#pending.values()) {
      nextAtMs = timer.hasRef() ? Math.min(nextAtMs, atMs) : nextAtMs;
    }
    if (Number.isFinite(nextAtMs) && !this.#ended.aborted) {
      const skip = (): void =>
        this.#cluster.nowMs === nowMs ? void this.#cluster.sleepUntil(nextAtMs, this.#ended) : this.#scheduleSkip();
      this.#skipTimer = realTime.setTimeout(skip, Math.max(0, Math.min(nextAtMs - nowMs, TIMER_SKIP_AFTER_MS)));
    }
  }
}
