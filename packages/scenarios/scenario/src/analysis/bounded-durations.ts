// A distribution of which some samples are known only within bounds.

import { type Distribution, DurationHistogram } from "@kvorum/measurements";
import type { Uncertainty } from "@kvorum/report";

/** Stands for no upper bound in a histogram: longer than any run. */
const ENDLESS_MS = 1e10;

export class BoundedDurations {
  readonly #exact: DurationHistogram;
  readonly #inexact: { readonly lowMs: number; readonly highMs: number }[] = [];

  constructor(exact = new DurationHistogram()) {
    this.#exact = exact;
  }

  get inexactCount(): number {
    return this.#inexact.length;
  }

  /**
   * The histogram that a report shows. An inexact sample counts at its upper bound, or at its lower bound if it has no
   * upper one.
   */
  get shown(): DurationHistogram {
    return this.#with(({ lowMs, highMs }) => (Number.isFinite(highMs) ? highMs : lowMs > 0 ? lowMs : null));
  }

  /** @param highMs may be infinite */
  record(lowMs: number, highMs: number): void {
    if (lowMs === highMs) {
      this.#exact.record(lowMs);
    } else {
      this.#inexact.push({ lowMs, highMs });
    }
  }

  /** The percentiles that the inexact samples leave open, as `name.p99`. */
  boundsAs(name: string): Uncertainty {
    if (this.#inexact.length === 0) {
      return {};
    }
    const low = this.#with(({ lowMs }) => lowMs).distribution();
    const high = this.#with(({ highMs }) => Math.min(highMs, ENDLESS_MS)).distribution();
    const open = (Object.keys(low) as (keyof Distribution)[]).filter(
      (percentile) => low[percentile] !== high[percentile],
    );
    return Object.fromEntries(
      open.map((it) => {
        const [lowMs = 0, highMs = ENDLESS_MS] = [low[it], high[it]];
        return [`${name}.${it}`, [lowMs, highMs < ENDLESS_MS / 2 ? highMs : null]];
      }),
    );
  }

  #with(
    durationMsOf: (sample: { readonly lowMs: number; readonly highMs: number }) => number | null,
  ): DurationHistogram {
    if (this.#inexact.length === 0) {
      return this.#exact;
    }
    const histogram = new DurationHistogram();
    histogram.addEncoded(this.#exact.encoded());
    for (const durationMs of this.#inexact.map(durationMsOf).filter((it) => it !== null)) {
      histogram.record(durationMs);
    }
    return histogram;
  }
}
