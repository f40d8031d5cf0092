// An injected grey failure: a slow disk that reports no error. Every flush of the log waits first.
import { KvorumError } from "@kvorum/base";
import type { CancelTimer } from "@kvorum/replica";
import { realTime } from "@kvorum/runtime";
import { FLUSH_DELAY_MS_MAX } from "../limits.ts";

type SetTimer = (delayMs: number, callback: () => void) => CancelTimer;

export class FlushDelay {
  readonly #setTimer: SetTimer;
  #delayMs = 0;
  /** Ends the current wait. A log has at most one flush in flight. */
  #endWait: (() => void) | undefined;

  constructor(setTimer: SetTimer = setRealTimer) {
    this.#setTimer = setTimer;
  }

  get delayMs(): number {
    return this.#delayMs;
  }

  /** Applies to the flushes that begin later; 0 removes the delay. @throws KvorumError invalid_argument — out of range */
  set(delayMs: number): void {
    checkFlushDelay(delayMs);
    this.#delayMs = delayMs;
  }

  /** Calls `flush` after the delay. */
  before(flush: () => Promise<void>): Promise<void> {
    if (this.#delayMs === 0) {
      return flush();
    }
    const { promise: waited, resolve } = Promise.withResolvers<void>();
    const cancel = this.#setTimer(this.#delayMs, resolve);
    this.#endWait = () => {
      cancel();
      resolve();
    };
    return waited.then(flush);
  }

  /** Also ends the current wait, so that closing the log does not depend on a timer. */
  remove(): void {
    this.#delayMs = 0;
    this.#endWait?.();
  }
}

/** @throws KvorumError invalid_argument — outside 0..FLUSH_DELAY_MS_MAX */
export function checkFlushDelay(delayMs: number): void {
  if (!(delayMs >= 0 && delayMs <= FLUSH_DELAY_MS_MAX)) {
    throw new KvorumError("invalid_argument", `a flush delay is in 0..${FLUSH_DELAY_MS_MAX} ms, found ${delayMs}`);
  }
}

function setRealTimer(delayMs: number, callback: () => void): CancelTimer {
  const timer = realTime.setTimeout(callback, delayMs);
  return () => realTime.clearTimeout(timer);
}
