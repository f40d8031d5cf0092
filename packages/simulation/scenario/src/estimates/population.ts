// All operations or entries of one kind in a part of the run, estimated from those that were simulated.
//
// A block stands for itself. A gap has a known amount of traffic, and each window next to it stands for an equal part of that: a ratio
// estimator. Samples close in time are correlated, so variances are taken between blocks, not between samples (batch means). Where the two
// windows of a gap differ by more than that, their difference is used instead, which covers slow changes. A percentile's range is that of
// the share of samples below it, mapped through the distribution (Woodruff's method).
import { countBefore, sumOf } from "@kvorum/base";
import { SPIKE_MS, STANDARD_ERRORS } from "../sampling/limits.ts";
import {
  type Block,
  clamp,
  type Gap,
  type Interval,
  lengthMsOf,
  similarWindowOf,
  type Window,
} from "../sampling/sample.ts";
import type { Estimate } from "./estimate.ts";

/** `weight`: the operations of its block that it stands for. */
export interface Sample extends Estimate {
  readonly weight: number;
}

export interface PopulationSource<S extends Sample> {
  /** The traffic of a block, and that of skipped time in the same unit. */
  readonly trafficOf: (block: Block) => number;
  readonly trafficIn: (skipped: Interval) => number;
  /** @param nextMs set if the samples stand for a gap; each call gives another time in it, distributed as its traffic is */
  readonly samplesOf: (block: Block, nextMs: (() => number) | null) => readonly S[];
}

/** The blocks and gaps of a run, and the part of it that is estimated. */
export interface Scope {
  readonly blocks: readonly Block[];
  readonly gaps: readonly Gap[];
  readonly intervals: readonly Interval[];
  /** Whether operations have a cause to fail in the gap. */
  readonly isAtRisk: (gap: Gap) => boolean;
}

interface Cell<S> {
  readonly samples: readonly S[];
  readonly traffic: number;
  readonly block: Block;
}

interface Stratum<S> {
  readonly traffic: number;
  readonly windows: readonly (readonly Cell<S>[])[];
}

/** Values, ascending, with the share of the weight at or below each. */
type Curve = readonly (readonly [value: number, share: number])[];

/** The parts of a gap within which its traffic counts as constant. */
const GAP_PARTS = 8;
/** Multiples of this, modulo 1, cover the unit interval evenly for any number of them. */
const GOLDEN_RATIO = (Math.sqrt(5) - 1) / 2;
/** Values within 0.05% share a bucket. */
const BUCKETS_PER_LOG = 2_000;
/** An event that did not occur in n trials has a probability below this over n, with 95% confidence. */
const UNSEEN_MAX = 3;

export class Population<S extends Sample> {
  /** The traffic of gaps that no window had a sample of. */
  readonly unsampled: number = 0;
  /** The part of that traffic during which operations had a cause to fail. */
  readonly unsampledAtRisk: number = 0;
  /** The number of operations or entries. */
  readonly size: number;
  readonly intervals: readonly Interval[];
  readonly #own: readonly Cell<S>[];
  readonly #strata: Stratum<S>[] = [];
  readonly #curves = new Map<keyof Estimate, Curve>();

  constructor({ blocks, gaps, intervals, isAtRisk }: Scope, source: PopulationSource<S>) {
    this.intervals = intervals;
    const cellOf = (block: Block, nextMs: (() => number) | null): Cell<S> => ({
      samples: source.samplesOf(block, nextMs),
      traffic: source.trafficOf(block),
      block,
    });
    const positionsOf = ({ fromMs, toMs }: Interval): number[] =>
      [fromMs, toMs].map((atMs) => countBefore(blocks, (block) => block.fromMs < atMs));
    this.#own = intervals.flatMap((it) => blocks.slice(...positionsOf(it))).map((block) => cellOf(block, null));
    const hasTraffic = (window: Window): boolean => sumOf(window, source.trafficOf) > 0;
    for (const gap of gaps) {
      for (const { fromMs, toMs } of intervals.filter((it) => it.fromMs < gap.toMs && gap.fromMs < it.toMs)) {
        const skipped = { fromMs: Math.max(fromMs, gap.fromMs), toMs: Math.min(toMs, gap.toMs) };
        const traffic = source.trafficIn(skipped);
        const windows =
          traffic === 0
            ? []
            : (gap.windows.some(hasTraffic) ? gap.windows : [similarWindowOf(gaps, gap)]).filter(hasTraffic);
        if (windows.length === 0) {
          this.unsampled += traffic;
          this.unsampledAtRisk += isAtRisk(gap) ? traffic : 0;
          continue;
        }
        const nextMs = timesIn(skipped, source.trafficIn);
        this.#strata.push({ traffic, windows: windows.map((window) => window.map((block) => cellOf(block, nextMs))) });
      }
    }
    this.size = this.sum(() => 1);
  }

  /** The sum of a function over the population, without its uncertainty. */
  sum(of: (sample: S) => number): number {
    let sum = 0;
    this.#forEach((sample, weight) => {
      sum += weight * of(sample);
    });
    return sum;
  }

  largest(of: (sample: S) => number): number {
    let largest = 0;
    this.#forEach((sample) => {
      largest = Math.max(largest, of(sample));
    });
    return largest;
  }

  /** The range covers the error of the sample, and the difference between two runs of the same scenario. */
  total(of: (sample: S) => number = () => 1): Estimate {
    const value = this.sum(of);
    const margin = STANDARD_ERRORS * Math.sqrt(this.#varianceOf(of));
    return { value, low: Math.max(0, value - margin), high: value + margin };
  }

  /** The mean of a function with values from 0 to 1. */
  share(of: (sample: S) => number): Estimate {
    const count = this.size;
    const value = count && this.sum(of) / count;
    const error = count && Math.sqrt(this.#varianceOf((sample) => of(sample) - value)) / count;
    const margin = STANDARD_ERRORS * error + this.#unsampledShare;
    return { value, low: Math.max(0, value - margin), high: Math.min(1, value + margin) };
  }

  /** The largest share of the population that a kind of sample can have if the windows had none. */
  get unseenShare(): number {
    const cells = [
      ...new Map(this.#strata.flatMap(({ windows }) => windows.flat()).map((it) => [it.block, it])).values(),
    ];
    // A latency spike affects all samples of its time, so these are no independent trials.
    const trialsIn = (list: readonly Cell<S>[]): number =>
      sumOf(list, (it) => Math.min(it.samples.length, lengthMsOf(it.block) / SPIKE_MS));
    return UNSEEN_MAX / Math.max(1, trialsIn(cells) || trialsIn(this.#own));
  }

  valueAt(share: number, end: keyof Estimate = "value"): number {
    const curve = this.#curves.get(end) ?? this.#curveOf(end);
    this.#curves.set(end, curve);
    return (curve[countBefore(curve, ([, below]) => below < share - 1e-12)] ?? curve.at(-1))?.[0] ?? 0;
  }

  /** @param limits the least and the most that a sample outside the simulated ones can be */
  quantile(wanted: number, limits: Pick<Estimate, "low" | "high">): Estimate {
    // Samples may be improbable, and so weigh less than one operation. The extremes are those of whole operations.
    const count = Math.max(1, this.size);
    const share = clamp(wanted, 0.5 / count, 1 - 0.5 / count);
    const value = this.valueAt(share);
    const below = this.share((sample) => Number(sample.value <= value));
    const trials = Math.min(count, this.#effectiveCount);
    const independent = STANDARD_ERRORS * Math.sqrt(share * (1 - share) * (1 / trials + 1 / count));
    const margin = Math.hypot(
      Math.max(below.high - below.value, below.value - below.low, independent),
      Math.max(this.unseenShare, UNSEEN_MAX / trials) + UNSEEN_MAX / count,
    );
    return {
      value,
      low: Math.min(this.valueAt(share - margin, "low"), share - margin > 0 ? Infinity : limits.low),
      high: Math.max(
        this.valueAt(share + margin, "high"),
        share + Math.max(this.unseenShare, UNSEEN_MAX / trials) + this.#unsampledShare < 1 ? 0 : limits.high,
      ),
    };
  }

  /** The samples of each window, and how many times as much traffic the run has as the windows. */
  get windows(): { readonly samples: readonly (readonly S[])[]; readonly factor: number } {
    const windows = this.#strata.length === 0 ? [this.#own] : this.#strata.flatMap((stratum) => stratum.windows);
    return {
      samples: windows.map((cells) => cells.flatMap(({ samples }) => samples)),
      factor: Math.max(
        1,
        this.size /
          Math.max(
            1,
            sumOf(this.#own, ({ samples }) => samples.length),
          ),
      ),
    };
  }

  get #unsampledShare(): number {
    return this.unsampled && this.unsampled / (this.size + this.unsampled);
  }

  /** The number of equally weighted samples that would be as precise (Kish). */
  get #effectiveCount(): number {
    const sumAt = (power: number): number =>
      sumOf(this.#own, ({ samples }) => sumOf(samples, ({ weight }) => weight ** power));
    return Math.max(1, sumAt(1) ** 2 / sumAt(2) || 0);
  }

  #forEach(visit: (sample: S, weight: number) => void): void {
    const visitAll = (cells: readonly Cell<S>[], factor: number): void => {
      for (const { samples } of cells) {
        for (const sample of samples) {
          visit(sample, factor * sample.weight);
        }
      }
    };
    visitAll(this.#own, 1);
    for (const { traffic, windows } of this.#strata) {
      for (const cells of windows) {
        visitAll(cells, traffic / windows.length / sumOf(cells, (cell) => cell.traffic));
      }
    }
  }

  #curveOf(end: keyof Estimate): Curve {
    const buckets = new Map<number, [value: number, weight: number]>();
    this.#forEach((sample, weight) => {
      const key = Math.round(Math.log(sample[end]) * BUCKETS_PER_LOG);
      const bucket = buckets.get(key) ?? [0, 0];
      bucket[0] = Math.max(bucket[0], sample[end]);
      bucket[1] += weight;
      buckets.set(key, bucket);
    });
    const count = this.size;
    let below = 0;
    return [...buckets.values()]
      .filter(([, weight]) => weight > 0)
      .sort(([a], [b]) => a - b)
      .map(([value, weight]) => {
        below += weight;
        return [value, below / count];
      });
  }

  #varianceOf(of: (sample: S) => number): number {
    const sumIn = ({ samples }: Cell<S>): number => sumOf(samples, (sample) => sample.weight * of(sample));
    const own = this.#own.map(sumIn);
    let ofRun = own.reduce((sum, it, i) => sum + (it - (own[i - 1] ?? it)) ** 2, 0);
    let [within, between] = [0, 0];
    for (const { traffic, windows } of this.#strata) {
      const ratios = windows.map((cells) => {
        const sums = cells.map((cell) => ({ sum: sumIn(cell), traffic: cell.traffic }));
        const sampled = sumOf(sums, (it) => it.traffic);
        const ratio = sumOf(sums, (it) => it.sum) / sampled;
        const squares = (sumOf(sums, (it) => (it.sum - ratio * it.traffic) ** 2) * cells.length) / (cells.length - 1);
        // A window between two gaps counts in both, which doubles its part of the variance.
        within += (squares * (traffic / sampled) ** 2) / windows.length;
        ofRun += (traffic * (squares / sampled + ratio ** 2)) / windows.length;
        return ratio;
      });
      between += (traffic * (Math.max(...ratios) - Math.min(...ratios))) ** 2 / 2;
    }
    return ofRun + Math.max(within, between);
  }
}

function timesIn(skipped: Interval, trafficIn: (interval: Interval) => number): () => number {
  const partMs = lengthMsOf(skipped) / GAP_PARTS;
  const totals = Array.from({ length: GAP_PARTS }, (_, i) =>
    trafficIn({ ...skipped, toMs: skipped.fromMs + (i + 1) * partMs }),
  );
  let share = 0;
  return () => {
    share = (share + GOLDEN_RATIO) % 1;
    const traffic = share * (totals.at(-1) ?? 0);
    const part = countBefore(totals, (total) => total < traffic);
    const [before = 0, after = 0] = [totals[part - 1], totals[part]];
    return skipped.fromMs + (part + clamp((traffic - before) / (after - before), 0, 1)) * partMs;
  };
}
