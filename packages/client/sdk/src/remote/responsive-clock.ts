// A clock that excludes time during which the event loop was blocked.
//
// While a program computes for seconds, responses wait in its sockets, and overdue timers fire before they are read. So
// deadlines and silence are measured by frequent ticks instead of wall time: the gap between two ticks counts for at
// most TIME_UNHEARD_MS_MAX.
import { TIME_UNHEARD_MS_MAX } from "../limits.ts";

export class ResponsiveClock {
  readonly #realNowMs: () => number;
  #tickedAtMs = 0;
  #tickedAtRealMs: number;

  constructor(realNowMs: () => number) {
    this.#realNowMs = realNowMs;
    this.#tickedAtRealMs = realNowMs();
  }

  /** In ms; monotonic. */
  now(): number {
    return this.#tickedAtMs + Math.min(this.#realNowMs() - this.#tickedAtRealMs, TIME_UNHEARD_MS_MAX);
  }

  /** The total of the time that `now` excludes, in ms. Only differences have a meaning. */
  blockedMs(): number {
    return this.#realNowMs() - this.now();
  }

  /** Call more often than every TIME_UNHEARD_MS_MAX while a response is pending. */
  tick(): void {
    this.#tickedAtMs = this.now();
    this.#tickedAtRealMs = this.#realNowMs();
  }
}
