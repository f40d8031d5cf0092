// How long a disk's latest flushes took.
import { DRIVE, FLUSH_TIMES_KEPT } from "./limits.ts";
import { quantileOf } from "./quantile.ts";

export class FlushTimes {
  /** A ring buffer. */
  readonly #durationsMs = new Float64Array(FLUSH_TIMES_KEPT);
  #count = 0;
  #takenCount = 0;

  /** What a flush takes if it waits neither for another one nor for a CPU; 0 until there have been enough flushes to tell. */
  get quickMs(): number {
    return this.#count < DRIVE.flushesMin
      ? 0
      : (quantileOf(this.#durationsMs.slice(0, this.#count).sort(), DRIVE.quickShare) ?? 0);
  }

  record(durationMs: number): void {
    this.#durationsMs[this.#count++ % FLUSH_TIMES_KEPT] = durationMs;
  }

  /** Those since the previous call, as far as they are kept. */
  take(): readonly number[] {
    const from = Math.max(this.#takenCount, this.#count - FLUSH_TIMES_KEPT);
    this.#takenCount = this.#count;
    return Array.from({ length: this.#count - from }, (_, i) => this.#durationsMs[(from + i) % FLUSH_TIMES_KEPT] ?? 0);
  }
}
