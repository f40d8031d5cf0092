// A clock that excludes time during which the event loop was blocked.
//
// While a program computes for seconds, responses wait in its sockets, and overdue timers fire before they are read. So
// deadlines and silence are measured by frequent ticks instead of wall time: the gap between two ticks counts for at
// most TIME_UNHEARD_MS_MAX.
import { TIME_UNHEARD_MS_MAX } from "../limits.ts";

export class AttentiveClock {
  readonly #realNowMs: () => number;
  #lookedAtMs = 0;
  #lookedAtRealMs: number;

  constructor(realNowMs: () => number) {
    this.#realNowMs = realNowMs;
    this.#lookedAtRealMs = realNowMs();
  }

  /** In ms; monotonic. */
  now(): number {
    return this.#lookedAtMs + Math.min(this.#realNowMs() - this.#lookedAtRealMs, TIME_UNHEARD_MS_MAX);
  }

  /** Call every DEADLINE_SWEEP_MS while a response is pending. */
  look(): void {
    this.#lookedAtMs = this.now();
    this.#lookedAtRealMs = this.#realNowMs();
  }
}
