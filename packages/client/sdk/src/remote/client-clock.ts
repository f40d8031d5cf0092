// Time as the remote client sees it: the system's in production, virtual time on a simulated cluster.
import { realTime } from "@kvorum/runtime";

/** The production clock. It keeps running while a test runner fakes timers. */
export const SYSTEM_CLOCK: ClientClock = {
  ...createClientClock({ ...realTime, performance: { now: realTime.nowMs } }),
  // A tick that is requested by a microtask runs once the microtask queue is empty.
  callAfterMicrotasks: (callback) => void Promise.resolve().then(() => realTime.nextTick?.(callback)),
};

/** Harmless after the timer has fired. */
export type CancelTimer = () => void;

export interface ClientClock {
  /** Monotonic. */
  nowMs(): number;
  /** A pending timer keeps the process alive unless `unref` is set. */
  callAfter(delayMs: number, callback: () => void, options?: { readonly unref: boolean }): CancelTimer;
  /** Calls back in a later iteration of the event loop. */
  callSoon(callback: () => void): void;
  /**
   * Calls back after the pending microtasks and before any I/O, so the callers whose promises were just resolved have continued by then.
   * Absent on virtual time, where those callers take no time.
   */
  readonly callAfterMicrotasks?: ((callback: () => void) => void) | undefined;
}

interface Timers extends Pick<typeof globalThis, "setTimeout" | "clearTimeout" | "setImmediate"> {
  readonly performance: { now(): number };
}

/** Binds the functions that `timers` has now: replacing them later does not affect the clock. */
export function createClientClock({ setTimeout, clearTimeout, setImmediate, performance }: Timers): ClientClock {
  return {
    nowMs: performance.now.bind(performance),
    callAfter: (delayMs, callback, options) => {
      const timer = setTimeout(callback, delayMs);
      if (options?.unref) {
        timer.unref();
      }
      return () => clearTimeout(timer);
    },
    callSoon: (callback) => void setImmediate(callback),
  };
}

/** Resolves with `work`, or after `durationMs` if that is earlier. */
export async function within(clock: ClientClock, durationMs: number, work: Promise<unknown>): Promise<void> {
  const { promise: timeout, resolve } = Promise.withResolvers<void>();
  const cancel = clock.callAfter(Math.max(0, durationMs), resolve);
  await Promise.race([work, timeout]);
  cancel();
}
