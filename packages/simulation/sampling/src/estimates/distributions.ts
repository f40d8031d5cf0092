// The percentiles of a population of durations.
//
// A sample cannot contain the extremes of a longer run. Their range assumes that the tail of each window continues about exponentially, and
// that the links can have a latency spike which no window had.
import { sumOf } from "@kvorum/base";
import type { Distribution } from "@kvorum/measurements";
import { CDF_POINTS, type Cdf, PERCENTILE_SHARES, type Percentile } from "@kvorum/scenario/internals";
import { REACTION_MS, SPIKE_MS, WINDOW_BLOCKS_MIN } from "../load/limits.ts";
import { lengthMsOf } from "../load/sample.ts";
import { countMaxOf, type Estimate, type RowUncertainty, widened } from "./estimate.ts";
import type { Population, Sample } from "./population.ts";
import type { SampledRun } from "./sampled-run.ts";

/** A shorter duration, in ms, involves no link between regions, and so no spike. */
const LOCAL_MS_MAX = 5;

interface DistributionOptions {
  readonly run: SampledRun;
  readonly name: string;
  readonly uncertainty: RowUncertainty;
  /** Default: all samples. */
  readonly count?: Estimate;
}

export function estimateDistribution(
  population: Population<Sample>,
  { run, name, uncertainty, count = population.total() }: DistributionOptions,
): Distribution {
  const { limits, steadyMsMax } = tailsOf(population, run, name);
  const isEmpty = population.size === 0;
  const faultShare = run.faults.length && run.reactionMsFor(Infinity) / sumOf(population.intervals, lengthMsOf);
  const percentile = (which: Percentile): number => {
    const estimate = population.quantile(PERCENTILE_SHARES[which], limits, faultShare);
    const reactionMs = (valueMs: number): number =>
      run.faults.length > 0 && valueMs > steadyMsMax ? run.reactionMsFor(valueMs) : 0;
    const withFaults = widened(
      estimate,
      Math.min(estimate.low - Math.min(estimate.low / 2, population.valueAt(0.5)), reactionMs(estimate.low)),
      reactionMs(estimate.high),
    );
    return isEmpty ? 0 : uncertainty.number(`${name}.${which}`, withFaults);
  };
  return {
    count: uncertainty.count(`${name}.count`, widened(count, 0, countMaxOf(population.unsampled))),
    min: percentile("min"),
    p50: percentile("p50"),
    p90: percentile("p90"),
    p99: percentile("p99"),
    p999: percentile("p999"),
    max: percentile("max"),
  };
}

export function cdfOf(population: Population<Sample>): Cdf {
  return Array.from({ length: CDF_POINTS }, (_, i) => (i + 1) / CDF_POINTS).map((share) => [
    Math.round(1e3 * population.valueAt(share)) / 1e3,
    share,
  ]);
}

/**
 * The most that the largest value can be among `factor` times as many as the `count` that were simulated.
 * @param sorted one window's values, ascending
 * @param spike what a latency spike adds. Spikes are bounded, so one among the values says nothing about the tail.
 */
export function extrapolateMax(
  sorted: readonly number[],
  { count, factor }: Record<"count" | "factor", number>,
  spike: number,
): number {
  const [median = 0, p90 = 0, max = 0] = [0.5, 0.9, 1].map((share) => sorted[Math.floor(share * (sorted.length - 1))]);
  const spread = Math.max(max - median - spike, Math.min(max - median, 3 * (p90 - median)));
  // The maximum of n exponential values grows with ln n, and exceeds its mean by three mean values in 5% of the runs.
  // Jitter is log-normal, and its maximum grows about twice as fast.
  return median + spike + spread * (1 + (2 * (3 + Math.log(factor))) / Math.log(2 + count));
}

function tailsOf(
  population: Population<Sample>,
  run: SampledRun,
  name: string,
): { readonly limits: Pick<Estimate, "low" | "high">; readonly steadyMsMax: number } {
  const { samples, factor } = population.windows;
  // A calculated value has its own range.
  const windows = samples.map((all) => all.flatMap(({ low, high }) => (low === high ? low : [])).sort((a, b) => a - b));
  const count = sumOf(windows, ({ length }) => length);
  // The time to visible is the difference of two longer times. A local operation can have to wait for one other.
  const spikeIn = (sorted: readonly number[]): number =>
    (sorted.at(-1) ?? 0) > LOCAL_MS_MAX || name === "timeToVisibleMs" ? SPIKE_MS : 0;
  const steadyMsMax = Math.max(
    0,
    ...windows.map((sorted) =>
      Math.max(extrapolateMax(sorted, { count, factor }, spikeIn(sorted)), spikeIn(sorted) || 2 * (sorted[0] ?? 0)),
    ),
  );
  // In another run, an operation may be in flight when a fault begins or ends, and then takes as long as those just after that.
  const atFaults = run.faults
    .flatMap(({ atMs, endedAtMs }) => [atMs, endedAtMs ?? atMs])
    .filter((atMs) => population.intervals.some(({ fromMs, toMs }) => fromMs <= atMs && atMs <= toMs + REACTION_MS))
    .flatMap((fromMs) => population.samplesIn({ fromMs, toMs: fromMs + REACTION_MS }));
  const isReconnecting = name !== "eventualReadMs" && population.intervals.some((it) => run.isReconnectingIn(it));
  // So few samples say nothing about the tail of many more.
  const isRare = !population.hasModel && factor > 1 && sumOf(samples, ({ length }) => length) < WINDOW_BLOCKS_MIN;
  // The model's entries all have the mean size, but a small one crosses a link almost at once.
  const leastMs = population.valueAt(0) - (name.endsWith("LagMs") && population.hasModel ? run.curves.entryMsMax : 0);
  const low = Math.max(0, leastMs + population.valueAt(0) - population.valueAt(0.1 + population.unseenShare));
  return {
    limits: {
      low: atFaults.reduce((least, it) => Math.min(least, it.low), low),
      high:
        population.intervals.some((it) => run.isLossyIn(it)) || isRare || population.unsampled >= 1
          ? Infinity
          : atFaults.reduce(
              (most, it) => Math.max(most, it.high),
              steadyMsMax + (isReconnecting ? REACTION_MS / 2 : 0),
            ),
    },
    steadyMsMax,
  };
}
