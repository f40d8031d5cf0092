// The clock for spans. Monotonic clocks differ between machines, so each node converts its own timestamps and sends
// none.
import { monotonicNowMs } from "@kvorum/transport";

/**
 * Spans resync to the wall clock once it differs this much from the monotonic estimate. Date.now() itself is off by up
 * to 1 ms.
 */
const CLOCK_STEP_MS_MIN = 2;

export class SpanClock {
  #offsetMs = performance.timeOrigin + performance.now() - monotonicNowMs();

  /** Wall time minus monotonic time. A span keeps its initial offset, so its duration is correct across clock steps. */
  get offsetMs(): number {
    const offsetMs = Date.now() - monotonicNowMs();
    if (Math.abs(offsetMs - this.#offsetMs) >= CLOCK_STEP_MS_MIN) {
      this.#offsetMs = offsetMs;
    }
    return this.#offsetMs;
  }
}
