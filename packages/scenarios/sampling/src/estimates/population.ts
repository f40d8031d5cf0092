// All operations or entries of one kind in a part of the run, estimated from those that were simulated.
//
// A block stands for itself. Skipped time has a known amount of traffic, which is assigned to the windows that match it. A window's
// samples are weighted by that traffic over its own: a ratio estimator. Samples close in time are correlated, so variances are taken
// between blocks, not between samples (batch means). Where two windows that stand for the same time differ by more than that, their
// difference is used instead, which covers slow changes and the error of interpolating between loads. A percentile's range is that of
// the share of samples below it, mapped through the distribution (Woodruff's method).
//
// Where a queue model replaces the windows, its repetitions give the samples, and their differences give the range.

import { countBefore, mustExist, sumOf } from "@kvorum/base";
import { intersectionOf } from "@kvorum/scenario/internals";
import { SPIKE_MS, STANDARD_ERRORS } from "../load/limits.ts";
import { type Block, clamp, type Interval, lengthMsOf, partsOutside, type Window } from "../load/sample.ts";
import { type Assignment, assignTraffic, type TrafficSource } from "./assign-traffic.ts";
import { countMaxOf, type Effect, type Estimate, spreadOf, widened } from "./estimate.ts";
import type { MatchedPart } from "./match-windows.ts";

/** `weight`: the operations of its block that it stands for. */
export interface Sample extends Estimate {
  readonly weight: number;
}

export interface PopulationSource<S extends Sample> extends TrafficSource {
  /** @param nextMs set if the samples stand for skipped time; each call gives another time in it, distributed as its traffic is */
  readonly samplesOf: (block: Block, nextMs: (() => number) | null) => readonly S[];
  readonly modelled?: Modelled<S>;
  /** The time in which a limit of sampling has this effect on the samples. */
  readonly limitedTimes?: (effect: Effect) => readonly Interval[];

  /** The traffic that was planned, if a limit of sampling can make the estimated traffic itself too low. */
  readonly plannedIn?: (interval: Interval) => number;
  /** Set if several populations have the same traffic and ignore `nextMs`. They then share its assignment, by their intervals. */
  readonly assignments?: Map<string, Assignment>;
}

/** The time for which a model gives the samples instead of the windows. */
export interface Modelled<S extends Sample> {
  /** Ascending, disjoint, and aligned to the edges of blocks. */
  readonly intervals: readonly Interval[];
  /** Each repetition is one possible run, with its own extremes. Weights count operations at full size. */
  readonly repetitionsIn: (intervals: readonly Interval[]) => readonly (readonly S[])[];
}

/** The simulated and the skipped time of a run, and the intervals that are estimated. */
export interface Scope {
  readonly blocks: readonly Block[];
  readonly skipped: readonly MatchedPart[];
  readonly intervals: readonly Interval[];
}

/** The least and the most that a sample outside the simulated ones can be, and what a latency spike adds to one. */
export type Tails = Readonly<Record<"low" | "high" | "spikeMs", number>>;

interface Cell<S> {
  readonly samples: readonly S[];
  readonly traffic: number;
  readonly block: Block;
}

/** A window, and the skipped traffic that it stands for. */
interface Stratum<S> {
  readonly traffic: number;
  readonly cells: readonly Cell<S>[];
}

/** Values, ascending, with the weight at or below each. */
type Curve = readonly (readonly [value: number, weight: number])[];

type Visitor<S> = (sample: S, weight: number) => void;

/** Values within 0.05% share a bucket. */
const BUCKETS_PER_LOG = 2_000;
/** An event that did not occur in n trials has a probability below this over n, with 95% confidence. */
export const UNSEEN_MAX = 3;

export class Population<S extends Sample> {
  /** The skipped traffic that no window with its conditions had a sample of. */
  readonly unsampled: number;
  /** The part of that traffic during which operations had a cause to fail. */
  readonly unsampledAtRisk: number;
  /** The shares of the traffic that a limit of sampling affects. */
  readonly limitedShare: Readonly<Record<Effect, number>>;
  /** The number of operations or entries. */
  readonly size: number;
  readonly intervals: readonly Interval[];
  /** What was simulated in any interval of the run. */
  readonly samplesIn: (interval: Interval) => readonly S[];
  readonly #source: PopulationSource<S>;
  readonly #own: readonly Cell<S>[];
  readonly #strata: ReadonlyMap<Window, Stratum<S>>;
  readonly #errorTraffic: Assignment["errorTraffic"];
  readonly #repetitions: readonly (readonly S[])[];
  /** The part of `size` that is estimated from simulated samples. */
  readonly #sampledSize: number;
  readonly #curves = new Map<string, Curve>();
  #leastSimulated: number | undefined;

  constructor(scope: Scope, source: PopulationSource<S>) {
    const { blocks } = scope;
    const intervals = scope.intervals.flatMap((it) => partsOutside(it, source.modelled?.intervals ?? []));
    this.intervals = scope.intervals;
    this.#source = source;
    const repetitions = source.modelled?.repetitionsIn(scope.intervals) ?? [];
    this.#repetitions = repetitions.some(({ length }) => length > 0) ? repetitions : [];
    const cellOf = (block: Block, nextMs: (() => number) | null): Cell<S> => ({
      samples: source.samplesOf(block, nextMs),
      traffic: source.trafficOf(block),
      block,
    });
    const positionsOf = ({ fromMs, toMs }: Interval): number[] =>
      [fromMs, toMs].map((atMs) => countBefore(blocks, (block) => block.fromMs < atMs));
    this.samplesIn = (it) => blocks.slice(...positionsOf(it)).flatMap((block) => source.samplesOf(block, null));
    this.#own = intervals.flatMap((it) => blocks.slice(...positionsOf(it))).map((block) => cellOf(block, null));
    const assign = (): Assignment => assignTraffic({ ...scope, intervals }, source);
    const { portions, errorTraffic, unsampled, unsampledAtRisk } = source.assignments
      ? source.assignments.getOrInsertComputed(JSON.stringify([intervals, source.modelled?.intervals]), assign)
      : assign();
    this.#strata = new Map(
      [...portions].map(([window, own]) => [
        window,
        { traffic: own.traffic, cells: window.map((block) => cellOf(block, () => own.nextMs())) },
      ]),
    );
    this.#errorTraffic = errorTraffic;
    this.unsampled = unsampled;
    this.unsampledAtRisk = unsampledAtRisk;
    const shareWith = (effect: Effect): number => this.shareDueIn(source.limitedTimes?.(effect) ?? []);
    this.limitedShare = {
      slower: shareWith("slower"),
      outliers: shareWith("outliers"),
      failed: shareWith("failed"),
      better: shareWith("better"),
    };
    this.#sampledSize = this.#sampledSum(() => 1);
    this.size = this.sum(() => 1);
  }

  /** The sum of a function over the population, without its uncertainty. */
  sum(of: (sample: S) => number): number {
    return this.#sampledSum(of) + meanOf(this.#modelledSums(of));
  }

  largest(of: (sample: S) => number): number {
    let largest = this.hasModel
      ? spreadOf(this.#repetitions.map((all) => all.reduce((max, it) => Math.max(max, of(it)), 0))).value
      : 0;
    this.#forEachSampled((sample) => {
      largest = Math.max(largest, of(sample));
    });
    return largest;
  }

  /** The range covers the error of the sample, and the difference between two runs of the same scenario. */
  total(of: (sample: S) => number = () => 1): Estimate {
    const value = this.sum(of);
    const { below, above } = this.#marginsOf(of);
    return { value, low: Math.max(0, value - below), high: value + above };
  }

  /** A total that counts successes. Unsampled traffic may add to it, and a limit of sampling may change the outcome of its share. */
  count(of: (sample: S) => number = () => 1): Estimate {
    const traffic = (effect: Effect): number =>
      this.limitedShare[effect] && this.limitedShare[effect] * sumOf(this.intervals, this.#source.trafficIn);
    return widened(this.total(of), countMaxOf(traffic("failed")), countMaxOf(this.unsampled + traffic("better")));
  }

  /** The mean of a function with values from 0 to 1. */
  share(of: (sample: S) => number): Estimate {
    const count = this.size;
    const value = count && this.sum(of) / count;
    const { below, above } = this.#marginsOf((sample) => of(sample) - value);
    const shareOf = (margin: number): number => (count && margin / count) + this.#unsampledShare;
    return { value, low: Math.max(0, value - shareOf(below)), high: Math.min(1, value + shareOf(above)) };
  }

  /** @param times ascending and disjoint */
  shareDueIn(times: readonly Interval[]): number {
    const shareBy = (trafficIn: (interval: Interval) => number): number => {
      const traffic = sumOf(intersectionOf(this.intervals, times), trafficIn);
      return traffic > 0 ? traffic / sumOf(this.intervals, trafficIn) : 0;
    };
    const { trafficIn, plannedIn } = this.#source;
    return Math.max(shareBy(trafficIn), plannedIn ? shareBy(plannedIn) : 0);
  }

  /** At any time of the run: the duration without a queue and without a fault. */
  get leastSimulated(): number {
    this.#leastSimulated ??= this.samplesIn({ fromMs: 0, toMs: Infinity }).reduce(
      (least, it) => Math.min(least, it.low),
      Infinity,
    );
    return this.#leastSimulated;
  }

  get hasModel(): boolean {
    return this.#repetitions.length > 0;
  }

  /** The largest share of the population that a kind of sample can have if the windows had none. */
  get unseenShare(): number {
    const cells = [...new Map(this.#windowCells.flat().map((it) => [it.block, it])).values()];
    // A latency spike affects all samples of its time, so these are no independent trials.
    const trialsIn = (list: readonly Cell<S>[]): number =>
      sumOf(list, (it) => Math.min(it.samples.length, lengthMsOf(it.block) / SPIKE_MS));
    return (this.#sampledShare * UNSEEN_MAX) / Math.max(1, trialsIn(cells) || trialsIn(this.#own));
  }

  /** Of all repetitions together. */
  valueAt(share: number, end: keyof Estimate = "value"): number {
    return this.#valueIn(null, share, end);
  }

  quantile(wanted: number, limits: Tails): Estimate {
    // Samples may be improbable, and so weigh less than one operation. The extremes are those of whole operations.
    const count = Math.max(1, this.size);
    const share = clamp(wanted, 0.5 / count, 1 - 0.5 / count);
    const repetitions = this.#repetitions.length === 0 ? [null] : [...this.#repetitions.keys()];
    const valuesAt = (at: number, end: keyof Estimate): number[] => repetitions.map((it) => this.#valueIn(it, at, end));
    const value = spreadOf(valuesAt(share, "value")).value;
    // The error of the sample does not affect a modelled value that is above all that the sample can have missed.
    const isModelled = this.hasModel && (this.#sampledSize === 0 || value > limits.high);
    // A repetition gives the wait at every time, but the operations of a run find it at only some of them, and may miss its extremes.
    const ofRank = Math.hypot(STANDARD_ERRORS * Math.sqrt((share * (1 - share)) / count), UNSEEN_MAX / count);
    const ofModel = this.#unsampledShare + ofRank;
    const { margin, unseen } = isModelled ? { margin: ofModel, unseen: 0 } : this.#errorAt(share, value);
    // If the limited samples are all slower than the others, the wanted one has a rank that is higher by their share.
    const highShare = share + this.limitedShare.slower;
    const lowShare = share - margin - this.limitedShare.better;
    const least = this.limitedShare.better > 0 ? Math.min(limits.low, this.leastSimulated) : limits.low;
    const beyondSample = highShare >= 1 ? Infinity : limits.high;
    return {
      value,
      low: Math.min(
        Math.max(this.#valueIn(null, 0, "low"), spreadOf(valuesAt(lowShare, "low")).low),
        lowShare > 0 ? Infinity : least,
      ),
      high: Math.max(
        // The model draws on the same few simulated durations again and again, and so lacks their outliers.
        spreadOf(valuesAt(highShare + margin, "high")).high +
          (isModelled && highShare + margin >= 1 ? limits.spikeMs : 0),
        highShare + unseen + this.#unsampledShare < 1 ? 0 : beyondSample,
      ),
    };
  }

  /** The samples of each window, and how many times as much traffic the run has as the windows. */
  get windows(): { readonly samples: readonly (readonly S[])[]; readonly factor: number } {
    const windows = this.#strata.size === 0 ? [this.#own] : this.#windowCells;
    const simulated = sumOf(this.#own, ({ samples }) => samples.length);
    return {
      samples: windows.map((cells) => cells.flatMap(({ samples }) => samples)),
      factor: Math.max(1, this.#sampledSize / Math.max(1, simulated)),
    };
  }

  /** Of the windows that stand for some traffic. */
  get #windowCells(): readonly (readonly Cell<S>[])[] {
    return [...this.#strata.values()].filter(({ traffic }) => traffic > 0).map(({ cells }) => cells);
  }

  get #sampledShare(): number {
    return this.size === 0 ? 1 : this.#sampledSize / this.size;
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

  /**
   * `margin`: by how much the share of the population below a value can differ from the estimated `share`, as far as the simulated
   * samples cause it. `unseen`: the share that can be above all of them.
   */
  #errorAt(share: number, value: number): { readonly margin: number; readonly unseen: number } {
    const count = Math.max(1, this.#sampledSize);
    const trials = Math.min(count, this.#effectiveCount);
    const isBelow = (sample: S): number => Number(sample.value <= value);
    const below = this.#sampledSum(isBelow) / count;
    const betweenBlocks = Math.sqrt(this.#sampledVarianceOf((sample) => isBelow(sample) - below)) / count;
    // Few blocks can agree by chance, so the error is at least that of independent trials.
    const chance = this.#repetitions.length === 0 ? share : clamp(below, 0, 1);
    const independent = Math.sqrt(chance * (1 - chance) * (1 / trials + 1 / count));
    const error = this.#sampledShare * STANDARD_ERRORS * Math.max(betweenBlocks, independent) + this.#unsampledShare;
    const unseen = Math.max(this.unseenShare, (this.#sampledShare * UNSEEN_MAX) / trials);
    return { margin: Math.hypot(error, unseen + UNSEEN_MAX / Math.max(1, this.size)), unseen };
  }

  #sampledSum(of: (sample: S) => number): number {
    let sum = 0;
    this.#forEachSampled((sample, weight) => {
      sum += weight * of(sample);
    });
    return sum;
  }

  #modelledSums(of: (sample: S) => number): readonly number[] {
    return this.#repetitions.map((samples) => sumOf(samples, (sample) => sample.weight * of(sample)));
  }

  #forEachSampled(visit: Visitor<S>): void {
    const visitAll = (cells: readonly Cell<S>[], factor: number): void => {
      for (const { samples } of cells) {
        for (const sample of samples) {
          visit(sample, factor * sample.weight);
        }
      }
    };
    visitAll(this.#own, 1);
    for (const { traffic, cells } of this.#strata.values()) {
      if (traffic > 0) {
        visitAll(cells, traffic / sumOf(cells, (cell) => cell.traffic));
      }
    }
  }

  /** @param repetition null: all of them together */
  #valueIn(repetition: number | null, share: number, end: keyof Estimate): number {
    const sampled = this.#curves.getOrInsertComputed(end, () =>
      curveOf(end, (visit: Visitor<S>) => this.#forEachSampled(visit)),
    );
    const modelled = this.#curves.getOrInsertComputed(`${end} ${repetition}`, () => {
      const repetitions = this.#repetitions.filter((_, i) => repetition === null || i === repetition);
      return curveOf(end, (visit: Visitor<S>) => {
        for (const sample of repetitions.flat()) {
          visit(sample, sample.weight / repetitions.length);
        }
      });
    });
    return valueAtShare([sampled, modelled], share);
  }

  /**
   * By how much the sum in a run of every operation can differ from the estimated one. The model's part is the spread of its repetitions:
   * a variance would miss the few in which a queue overflows.
   */
  #marginsOf(of: (sample: S) => number): Record<"below" | "above", number> {
    const sums = this.#modelledSums(of);
    const mean = meanOf(sums);
    const ofWindows = STANDARD_ERRORS * Math.sqrt(this.#sampledVarianceOf(of));
    const marginIn = (direction: number): number =>
      Math.hypot(ofWindows, this.hasModel ? spreadOf(sums.map((sum) => direction * (sum - mean))).high : 0);
    return { below: marginIn(-1), above: marginIn(1) };
  }

  /** The variance of the difference between the sum that the windows give and the sum of the same time in a run of every operation. */
  #sampledVarianceOf(of: (sample: S) => number): number {
    const sumIn = ({ samples }: Cell<S>): number => sumOf(samples, (sample) => sample.weight * of(sample));
    // Both runs vary in the simulated time. The square of the difference between consecutive blocks estimates twice a block's variance.
    const own = this.#own.map(sumIn);
    let betweenRuns = own.reduce((sum, it, i) => sum + (it - (own[i - 1] ?? it)) ** 2, 0);
    let withinWindows = 0;
    const ratios = new Map<Window, number>();
    for (const [window, { traffic, cells }] of this.#strata) {
      const sums = cells.map((cell) => ({ sum: sumIn(cell), traffic: cell.traffic }));
      const sampled = sumOf(sums, (it) => it.traffic);
      const ratio = sumOf(sums, (it) => it.sum) / sampled;
      const squares = (sumOf(sums, (it) => (it.sum - ratio * it.traffic) ** 2) * cells.length) / (cells.length - 1);
      withinWindows += squares * (traffic / sampled) ** 2;
      // The skipped traffic of the other run is a Poisson number of samples.
      betweenRuns += traffic * (squares / sampled + ratio ** 2);
      ratios.set(window, ratio);
    }
    const betweenWindows = sumOf([...this.#errorTraffic], ([a, others]) =>
      sumOf(
        [...others],
        ([b, traffic]) =>
          (traffic * (mustExist(ratios.get(a), "a ratio") - mustExist(ratios.get(b), "a ratio"))) ** 2 / 2,
      ),
    );
    return betweenRuns + Math.max(withinWindows, betweenWindows);
  }
}

function curveOf<S extends Sample>(end: keyof Estimate, forEach: (visit: Visitor<S>) => void): Curve {
  const buckets = new Map<number, [value: number, weight: number]>();
  forEach((sample, weight) => {
    const key = Math.round(Math.log(sample[end]) * BUCKETS_PER_LOG);
    const bucket = buckets.get(key) ?? [0, 0];
    bucket[0] = Math.max(bucket[0], sample[end]);
    bucket[1] += weight;
    buckets.set(key, bucket);
  });
  let below = 0;
  return [...buckets.values()]
    .filter(([, weight]) => weight > 0)
    .sort(([a], [b]) => a - b)
    .map(([value, weight]) => {
      below += weight;
      return [value, below];
    });
}

/** The least value with at least this share of the weight of all curves at or below it; 0 if they are empty. */
function valueAtShare(curves: readonly Curve[], share: number): number {
  const weightUpTo = (limit: number): number =>
    sumOf(curves, (curve) => curve[countBefore(curve, ([value]) => value <= limit) - 1]?.[1] ?? 0);
  const wanted = (Math.min(1, share) - 1e-12) * weightUpTo(Infinity);
  const values = curves.flatMap((curve) => curve[countBefore(curve, ([it]) => weightUpTo(it) < wanted)]?.[0] ?? []);
  return values.length === 0 ? 0 : Math.min(...values);
}

function meanOf(values: readonly number[]): number {
  return sumOf(values, (value) => value) / Math.max(1, values.length);
}
