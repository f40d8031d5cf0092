// Tracks thousands of sleeps that end at an instant or on abort. All sleeps on a signal share one listener, since
// removing an AbortSignal listener takes linear time.
import { createInstantMs } from "@kvorum/base";
import type { Clock } from "@kvorum/replica";

export class Sleepers {
  readonly #clock: Clock;
  readonly #bySignal = new WeakMap<AbortSignal, Set<() => void>>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Calls `onWake` once: at `atMs` (asynchronously if that has passed), or when `signal` is aborted. */
  add(atMs: number, signal: AbortSignal | undefined, onWake: () => void): void {
    if (signal?.aborted === true) {
      onWake();
      return;
    }
    const told = signal === undefined ? undefined : this.#toldBy(signal);
    const wake = (): void => {
      cancel();
      told?.delete(wake);
      onWake();
    };
    const cancel = this.#clock.callAt(createInstantMs(Math.max(atMs, this.#clock.now())), wake);
    told?.add(wake);
  }

  #toldBy(signal: AbortSignal): Set<() => void> {
    const known = this.#bySignal.get(signal);
    if (known !== undefined) {
      return known;
    }
    const told = new Set<() => void>();
    this.#bySignal.set(signal, told);
    const wakeAll = (): void => {
      for (const wake of [...told]) {
        wake();
      }
    };
    signal.addEventListener("abort", wakeAll, { once: true });
    return told;
  }
}
