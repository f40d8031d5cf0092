// A Prometheus histogram that costs two additions on the hot path. Labels, units and cumulative counts are computed at
// scrape time.
import type { Metric, Registry } from "@prometheus-io/client";

type Labels = Readonly<Record<string, string | number>>;

interface Sample {
  readonly metricName: string;
  readonly labels: Labels;
  readonly value: number;
}

export interface HistogramOptions {
  /** The suffix is the unit in which values are exported. */
  readonly name: `${string}_${"seconds" | "ms"}`;
  readonly help: string;
  readonly series: readonly DurationBuckets[];
}

export const MS_PER_SECOND = 1_000;

export function registerHistogram(registry: Registry, { name, help, series }: HistogramOptions): void {
  const get = (): object => ({ name, help, type: "histogram", values: series.flatMap((one) => one.samples(name)) });
  // The counts of the library's own histogram cannot be set. A registry needs only these members of a metric.
  registry.registerMetric({ name, get } as unknown as Metric);
}

export class DurationBuckets {
  readonly #boundsMs: Float64Array;
  readonly #counts: Float64Array;
  readonly #labels: Labels;
  #sumMs = 0;

  /** @param boundsMs the buckets' inclusive upper bounds, ascending */
  constructor(boundsMs: readonly number[], labels: Labels = {}) {
    this.#boundsMs = Float64Array.of(...boundsMs, Number.POSITIVE_INFINITY);
    this.#counts = new Float64Array(this.#boundsMs.length);
    this.#labels = labels;
  }

  observe(durationMs: number, count = 1): void {
    let bucket = 0;
    while (durationMs > (this.#boundsMs[bucket] ?? durationMs)) {
      bucket += 1;
    }
    this.#counts[bucket] = (this.#counts[bucket] ?? 0) + count;
    this.#sumMs += count * durationMs;
  }

  samples(name: HistogramOptions["name"]): readonly Sample[] {
    const unitMs = name.endsWith("_seconds") ? MS_PER_SECOND : 1;
    const labels = this.#labels;
    let count = 0;
    const buckets = Array.from(this.#boundsMs, (boundMs, bucket) => {
      count += this.#counts[bucket] ?? 0;
      const le = Number.isFinite(boundMs) ? boundMs / unitMs : "+Inf";
      return { metricName: `${name}_bucket`, labels: { ...labels, le }, value: count };
    });
    return [
      ...buckets,
      { metricName: `${name}_sum`, labels, value: this.#sumMs / unitMs },
      { metricName: `${name}_count`, labels, value: count },
    ];
  }
}
