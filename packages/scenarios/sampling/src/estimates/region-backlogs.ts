// How far each region was behind at full size: data at risk over time, and the recovery from each fault.

import { countBefore, mustExist, type Region, sumOf } from "@kvorum/base";
import { medianOf } from "@kvorum/measurements";
import type { Recovery, RegionBacklog, ReplicaPoint, Series } from "@kvorum/report";
import {
  CAUGHT_UP_MARGIN_MS,
  FELL_BEHIND_MS,
  findPosition,
  intersectionOf,
  peakExposureOf,
  periodsBehind,
  recoveriesOf,
  WorstPoints,
  worstReplica,
} from "@kvorum/scenario/internals";
import { BEHIND_MS, BLOCK, FAULT_SETTLE_MS, OVERHEAD_BYTES, REACTION_MS, SPIKE_MS } from "../load/limits.ts";
import { REPETITIONS } from "../load/queue-model.ts";
import { type Block, clamp, countIn, type Interval, lengthMsOf, numberAt, overlapping } from "../load/sample.ts";
import { type LinkStep, stateOf } from "./backlog-curves.ts";
import { extrapolateMax } from "./distributions.ts";
import {
  around,
  atMost,
  countMarginOf,
  type Estimate,
  largerOf,
  mapEstimate,
  RowUncertainty,
  spreadOf,
  widened,
} from "./estimate.ts";
import type { MatchedPart } from "./match-windows.ts";
import type { SampledRun } from "./sampled-run.ts";
import { faultTimesOf } from "./sampling-limits.ts";
import { shifted, shiftedEnd, shiftsIn } from "./shifts.ts";

type Field = "entries" | "bytes" | "ageMs";
type Exposure = Readonly<Record<Field, Estimate>>;
type SteadyExposure = Exposure & {
  /** The age at that time in most runs, if the worst moment is much worse. */
  readonly typicalAgeMs?: number;
};
/** The worst exposure in a block, or in a step of a gap. */
type TimedExposure = SteadyExposure & { readonly atMs: number; readonly toMs: number };

/** What a peak is the largest value of. */
type PeakScope = Interval & { readonly region: string; readonly field: Field };

export class RegionBacklogs {
  readonly #run: SampledRun;
  readonly #exposures: ReadonlyMap<Region, readonly TimedExposure[]>;

  constructor(run: SampledRun) {
    this.#run = run;
    const regions = new Set(run.record.replicas.map(({ region }) => region));
    this.#exposures = new Map([...regions].map((region) => [region, this.#exposuresOf(region)]));
  }

  get exposureSeries(): Series["exposure"] {
    return [...this.#exposures].flatMap(([region, exposures]) => {
      const series = new WorstPoints<TimedExposure>(this.#run.plan, (a, b) => ({ ...a, ...worseOf(a, b) }));
      for (const exposure of exposures.filter(({ atMs }) => atMs <= this.#run.endMs)) {
        series.note(exposure);
      }
      const points = series.points.map((point) => {
        const uncertainty = new RowUncertainty();
        const bucket = { fromMs: point.atMs, toMs: point.atMs + this.#run.plan.bucketMs };
        const exposure = exposureOf((field) => this.#inAnyRun(point[field], { region, field, ...bucket }));
        return { atMs: point.atMs, ...rowOf(exposure, uncertainty, ""), uncertainty: uncertainty.ranges };
      });
      return points.length === 0 ? [] : { region, points };
    });
  }

  get replicaSeries(): Series["replicas"] {
    const { record, curves, plan, endMs } = this.#run;
    return record.replicas.map(({ datacenter }, replica) => {
      const series = new WorstPoints<ReplicaPoint>(plan, worstReplica);
      for (const point of curves.points.filter(({ atMs }) => atMs <= endMs)) {
        const { role, freshnessAgeMs, isCalculated } = stateOf(point, replica);
        const { entries, ageMs } = curves.backlogAt(replica, point.atMs);
        series.note({
          atMs: point.atMs,
          lagEntries: role === null ? null : Math.round(entries.value),
          freshnessAgeMs: isCalculated && role !== null ? Math.round(ageMs.value) || null : freshnessAgeMs,
          role,
        });
      }
      return { datacenter, points: series.points };
    });
  }

  /** The periods in which a whole region was behind, by the age of what it lacked. */
  periods(rttMs: (a: Region, b: Region) => number): readonly RegionBacklog[] {
    const run = this.#run;
    const primaryRegions = run.load.blocks.map((it) => run.record.history.primaryRegionAt(it.clockFromMs));
    return [...this.#exposures].flatMap(([region, exposures]) => {
      const replicas = run.replicasIn(region);
      const modelled = run.curves.modelledFor(replicas);
      // The median of the repetitions never empties on a busy link, although each of them does. So one repetition gives the times.
      const typical = modelled.flatMap((interval) =>
        replicas
          .map((replica) => run.curves.typicalAgesIn(replica, interval))
          .reduce((a, b) => (meanAgeMsOf(b) < meanAgeMsOf(a) ? b : a)),
      );
      const simulated = exposures
        .filter(({ atMs }) => findPosition(modelled, atMs) < 0)
        .map(({ atMs, ageMs, typicalAgeMs = ageMs.value }) => ({ atMs, ageMs: typicalAgeMs }));
      const samples = (exposures.length === 0 ? [] : [...simulated, ...typical])
        .sort((a, b) => a.atMs - b.atMs)
        .filter(({ atMs }) => atMs <= run.endMs)
        .map(({ atMs, ageMs }) => {
          const primary = primaryRegions[countBefore(run.load.blocks, ({ fromMs }) => fromMs <= atMs) - 1] ?? region;
          return { atMs, ageMs, excessMs: ageMs - rttMs(primary, region) - CAUGHT_UP_MARGIN_MS };
        });
      const periods = periodsBehind(samples, run.plan)
        .filter(({ excessMsMax }) => excessMsMax > FELL_BEHIND_MS)
        .map((it) => ({ ...it, fromMs: it.first.atMs, toMs: it.next?.atMs ?? Infinity }));
      // Each repetition has the peak of a bucket at another time. That peak belongs to the highest period in the bucket.
      const byPeriod = Map.groupBy(exposures, ({ atMs }) => {
        const fromMs = atMs - (atMs % run.plan.bucketMs);
        const near =
          findPosition(modelled, atMs) < 0 ? [] : overlapping(periods, { fromMs, toMs: fromMs + run.plan.bucketMs });
        return periods[findPosition(periods, atMs)] ?? near.toSorted((a, b) => b.excessMsMax - a.excessMsMax)[0];
      });
      return periods.map((period) => {
        const { first, next } = period;
        const uncertainty = new RowUncertainty();
        const peaks = [...(byPeriod.get(period) ?? []), ...this.#modelledPeakIn(replicas, period)];
        const peak = peaks.map(({ ageMs }) => ageMs).reduce(largerOf, around(0));
        const peakLagMs = uncertainty.number("peakLagMs", this.#inAnyRun(peak, { region, field: "ageMs", ...period }));
        const times = { fromMs: Math.round(first.atMs), toMs: next ? Math.round(next.atMs) : null };
        return { region, ...times, peakLagMs, uncertainty: uncertainty.ranges };
      });
    });
  }

  /** @param rttMs the configured round trip between two regions */
  recoveries(rttMs: (a: Region, b: Region) => number): readonly Recovery[] {
    const run = this.#run;
    const { record, faults } = run;
    const simulatedMsOf = (atMs: number): number => run.clockMsOf(atMs) - record.originAtMs;
    const simulated = faults.map((it) => ({
      ...it,
      atMs: simulatedMsOf(it.atMs),
      endedAtMs: it.endedAtMs && simulatedMsOf(it.endedAtMs),
    }));
    return recoveriesOf(record, simulated, rttMs).map((recovery) => {
      const region = recovery.region as Region;
      const { atMs, endedAtMs } = mustExist(faults[recovery.fault], "a fault");
      const fault = { fromMs: atMs, toMs: endedAtMs ?? run.endMs };
      const normalMs = rttMs(record.history.primaryRegionAt(run.clockMsOf(fault.toMs)), region) + CAUGHT_UP_MARGIN_MS;
      return this.#recoveryOf(recovery, fault, normalMs);
    });
  }

  #recoveryOf(simulated: Recovery, fault: Interval, normalMs: number): Recovery {
    const run = this.#run;
    const { curves } = run;
    const simulatedEndMs = run.scenarioMsOf(run.clockMsOf(fault.toMs) + (simulated.catchUpMs ?? Infinity));
    const calculated = run
      .replicasIn(simulated.region)
      .filter((it) => curves.isCalculatedIn(it, { ...fault, toMs: simulatedEndMs }));
    // The model's steps are too long to show a quick catch-up, so the simulated time is a lower bound.
    const caughtUp = calculated
      .map((replica) => this.#catchUpOf(replica, Math.min(fault.toMs, run.endMs), normalMs))
      .reduce(
        largerOf,
        around(Math.min(simulated.catchUpMs ?? Infinity, calculated.length === 0 ? Infinity : REACTION_MS)),
      );
    const { region } = simulated;
    const timeUntil = (catchUpMs: number): Interval => ({ ...fault, toMs: fault.toMs + catchUpMs });
    const time = timeUntil(caughtUp.value);
    const shifts = shiftsIn([...run.shifts.ofLag(region), ...run.shifts.reactions], {
      ...time,
      fromMs: Math.round(fault.toMs),
    });
    // A catch-up that has not ended took at least the rest of the run.
    const leftMs = Math.max(0, run.endMs - fault.toMs);
    const lastMs = mustExist(curves.points.at(-1), "a point").atMs - fault.toMs;
    const ended = { ...caughtUp, low: clamp(lastMs, 0, caughtUp.low) };
    const ofLag = run.limits.bound(ended, `${region} lag`, time);
    const end = { fromMs: fault.toMs, toMs: fault.toMs + 1 };
    const catchUp = shiftedEnd(run.limits.bound(ofLag, `${region} catchUpMs`, end), shifts);
    // The peaks are those until the region has caught up, so they depend on when that is.
    const peakOf = (field: Field, peakIn: (interval: Interval) => Estimate): Estimate => {
      // The block in which the region catches up may have its peak after that moment.
      const untilMs = { ...catchUp, low: catchUp.low - BLOCK.durationMsMax, high: shiftedEnd(ended, shifts).high };
      const at = (end: keyof Estimate): number => peakIn(timeUntil(untilMs[end]))[end];
      const low = lengthMsOf(timeUntil(catchUp.low)) < BLOCK.durationMsMax ? 0 : at("low");
      // A recovery includes the first commit after the fault, and so the limits that begin when the fault ends.
      const limited = { ...time, toMs: Math.max(time.toMs, end.toMs) };
      return this.#inAnyRun({ value: at("value"), low, high: at("high") }, { region, field, ...limited });
    };
    const exposuresIn = ({ fromMs, toMs }: Interval): readonly Exposure[] =>
      mustExist(this.#exposures.get(region as Region), "a region").filter((it) => it.toMs > fromMs && it.atMs <= toMs);
    const peakExposure = exposureOf((field) =>
      peakOf(field, (interval) => exposuresIn(interval).reduce((peak, it) => largerOf(peak, it[field]), around(0))),
    );
    const peakLag = peakOf("ageMs", (interval) =>
      calculated
        .flatMap((replica) => curves.findPeakIn(replica, [interval])?.ageMs ?? [])
        .reduce(largerOf, calculated.length === 0 ? around(simulated.peakLagMs, 2 * SPIKE_MS) : around(0)),
    );
    const points = curves.points.filter(({ atMs }) => time.fromMs <= atMs && atMs <= time.toMs);
    const uncertainty = new RowUncertainty();
    if (shifts.some(({ cause }) => cause === "compaction")) {
      uncertainty.ranges.neededSnapshot = [0, 1];
    }
    return {
      ...simulated,
      catchUpMs: uncertainty.duration(
        "catchUpMs",
        mapEstimate(catchUp, (ms) => (ms > leftMs ? Infinity : ms)),
      ),
      peakLagMs: uncertainty.number("peakLagMs", peakLag),
      fellBehind: peakLag.value > normalMs + FELL_BEHIND_MS,
      peakExposure: exposuresIn(time).length === 0 ? null : rowOf(peakExposure, uncertainty, "peakExposure."),
      neededSnapshot:
        calculated.length === 0
          ? simulated.neededSnapshot
          : calculated.some((replica) => points.some((point) => stateOf(point, replica).needsSnapshot)),
      uncertainty: uncertainty.ranges,
    };
  }

  /** The time from the end of a fault until the replica's lag is normal. */
  #catchUpOf(replica: number, healedAtMs: number, normalMs: number): Estimate {
    const { curves, endMs } = this.#run;
    const modelled = curves.modelledFor([replica]).findLast(({ fromMs }) => fromMs <= healedAtMs + REACTION_MS);
    // A replica that lacks nothing after an outage has caught up, whatever its source sends when it returns.
    const lacksNothing =
      curves.backlogAt(replica, healedAtMs).ageMs.high === 0 &&
      curves.totalIn("entries", { fromMs: healedAtMs - FAULT_SETTLE_MS, toMs: healedAtMs }) === 0;
    if (modelled === undefined || modelled.toMs <= healedAtMs || lacksNothing) {
      return around(0);
    }
    const steps = curves.stepsIn(replica, { fromMs: healedAtMs, toMs: modelled.toMs });
    const { value, low, high } = spreadOf(
      REPETITIONS.map((i) => {
        const isNormal = ({ agesMs, troughs, load }: LinkStep): boolean =>
          load.capacity > 0 && (numberAt(agesMs, i) <= normalMs || troughs[i] === 0);
        const atMs = steps.find(isNormal)?.fromMs ?? (steps.at(-1)?.load.capacity === 0 ? Infinity : modelled.toMs);
        return atMs - healedAtMs;
      }),
    );
    // No repetition completes a snapshot before the others, so they show its error only on one side.
    const hasSnapshot = steps.some(({ load }) => load.state.needsSnapshot);
    return {
      value,
      low: hasSnapshot ? Math.max(0, Math.min(low, 2 * value - high) || 0) : low,
      high: healedAtMs + high > endMs ? Infinity : high,
    };
  }

  /** The worst moment of each bucket of the series, of each phase, and of the run. Each repetition has them at other times. */
  #modelledPeaksOf(replicas: readonly number[]): readonly TimedExposure[] {
    const { plan, endMs } = this.#run;
    const whole = { fromMs: 0, toMs: endMs };
    const buckets = Array.from({ length: Math.ceil(endMs / plan.bucketMs) }, (_, i) => ({
      fromMs: i * plan.bucketMs,
      toMs: Math.min(endMs, (i + 1) * plan.bucketMs),
    }));
    return [...buckets, ...this.#run.scopeOf(plan.phases).intervals, whole].flatMap((interval) =>
      this.#modelledPeakIn(replicas, interval),
    );
  }

  /** The peaks of size and of age, of the replica that lacked least. Empty if the model did not run in the interval. */
  #modelledPeakIn(replicas: readonly number[], interval: Interval): readonly TimedExposure[] {
    const { curves } = this.#run;
    const modelled = intersectionOf([interval], curves.modelledFor(replicas));
    const [peak] = replicas
      .flatMap((replica) => curves.findPeakIn(replica, modelled) ?? [])
      .sort((a, b) => a.bytes.value - b.bytes.value);
    if (peak === undefined) {
      return [];
    }
    const { entries, bytes, ageMs, largestIn, oldestIn } = peak;
    return [
      { entries, bytes, ageMs: around(0), atMs: largestIn.fromMs, toMs: largestIn.toMs },
      { entries: around(0), bytes: around(0), ageMs, atMs: oldestIn.fromMs, toMs: oldestIn.toMs },
    ];
  }

  /** Applies the limits and the shifts of an interval to the region's largest backlog in it. */
  #inAnyRun(peak: Estimate, { region, field, ...interval }: PeakScope): Estimate {
    const { limits, endMs } = this.#run;
    const { demand } = this.#run.load;
    const shifts = shiftsIn(this.#run.shifts.ofLag(region), interval);
    const growthIn = (time: Interval): number =>
      ({
        ageMs: lengthMsOf(time),
        entries: demand.writesIn(time),
        bytes: demand.valueBytesIn(time) + OVERHEAD_BYTES.write * demand.writesIn(time),
      })[field];
    const perMs = Math.max(0, ...shifts.map((shift) => growthIn(shift) / Math.max(1, lengthMsOf(shift))));
    // A peak is the worst of many bursts, which another run need not have. The link's delay is certain.
    const delayMs = this.#run.delayMsTo(region);
    const burst = growthIn({ fromMs: interval.fromMs, toMs: interval.fromMs + BEHIND_MS });
    const low = Math.min(peak.low, Math.max(field === "ageMs" ? delayMs : 0, peak.low - burst));
    // A backlog grows by what is written while the log is held up, which may have begun before the interval.
    const held = (heldMs: number): number =>
      field === "ageMs" || heldMs === Infinity
        ? heldMs
        : growthIn({ fromMs: Math.max(0, interval.fromMs - heldMs), toMs: Math.min(interval.toMs, endMs) });
    const more = limits.delayMsMaxIn(region, [interval]);
    const less = limits.delayMsMaxIn(region, [interval], "better");
    const bounded = atMost(limits.bound({ ...peak, low }, `${region} lag`, interval), peak.high + held(more));
    const ofLag = { ...bounded, low: Math.max(bounded.low, low - held(less) || 0) };
    return shifted(field === "ageMs" ? ofLag : limits.bound(ofLag, `${region} rpoExposure`, interval), shifts, perMs);
  }

  #exposuresOf(region: Region): readonly TimedExposure[] {
    const { record, curves, load, skipped } = this.#run;
    const replicas = this.#run.replicasIn(region);
    const observed = new Map(
      load.blocks.map((block) => [
        block,
        peakExposureOf(record, region, block.clockFromMs, block.clockFromMs + lengthMsOf(block)),
      ]),
    );
    const calculatedAt = (atMs: number): Exposure =>
      replicas
        .map((replica) => curves.backlogAt(replica, atMs))
        .reduce((a, b) => (b.bytes.value < a.bytes.value ? b : a));
    const isCalculatedIn = (interval: Interval): boolean =>
      replicas.every((replica) => curves.isCalculatedIn(replica, interval));
    const wasEmptied = (replica: number, block: Block): boolean =>
      mustExist(record.replicas[replica], "a replica")
        .stepsBetween("flushed", block.clockFromMs, block.clockFromMs + lengthMsOf(block))
        .some(({ index }) => index === 0);
    const faultTimes = faultTimesOf(this.#run);
    const hasCause = (block: Block): boolean =>
      !load.requests.isSettledAt(block.fromMs) || overlapping(faultTimes, block).length > 0;
    const inBlock = (block: Block): Exposure => {
      const peak = observed.get(block);
      // The point at the end of a block already shows an injection or a healing of that instant, which belongs to the next block.
      const atMs = this.#run.shifts.reactions.some(({ fromMs }) => fromMs === block.toMs) ? block.fromMs : block.toMs;
      const known =
        isCalculatedIn(block) || peak?.bytes == null
          ? calculatedAt(atMs)
          : withChance((field) => mustExist(peak[field] ?? undefined, "an exposure"), hasCause(block));
      // An emptied disk lacks commits from before the model's backlog began, and perhaps from before the run.
      const isEmptied =
        peak?.ageMs === null || (peak != null && peak.entries > 0 && replicas.some((it) => wasEmptied(it, block)));
      return isEmptied ? { ...known, ageMs: widened(known.ageMs, 0, Infinity) } : known;
    };
    const steadyIn = ({ near, far, farShare, fallback, isAlike }: MatchedPart): SteadyExposure => {
      const matched = farShare > 0 ? [...near, ...far] : near;
      const blocks = [matched, fallback].find((window) => countIn(window, "entries") > 0) ?? [];
      const simulated = blocks.filter((block) => !isCalculatedIn(block));
      const peaks = (simulated.length === 0 && isAlike ? blocks : simulated).map(inBlock);
      const typicalAgeMs = medianOf(peaks.map(({ ageMs }) => ageMs.value));
      return typicalAgeMs === null
        ? exposureOf(() => around(0, Infinity))
        : { ...this.#steadyExposure(peaks), typicalAgeMs };
    };
    // Many parts have the same windows.
    const steady = new Map<string, SteadyExposure>();
    const inPart = (part: MatchedPart): readonly TimedExposure[] => {
      const { near, far, farShare, fallback, isAlike } = part;
      const key = `${near[0]?.fromMs} ${farShare > 0 && far[0]?.fromMs} ${fallback.length} ${isAlike}`;
      const exposure = steady.getOrInsertComputed(key, () => steadyIn(part));
      const ofWindows = curves.totalIn("entries", part) > 0 ? exposure : exposureOf(() => around(0));
      return curves.points
        .slice(...[part.fromMs, part.toMs].map((ms) => countBefore(curves.points, ({ atMs }) => atMs < ms)))
        .map(({ atMs }) => ({
          atMs,
          toMs: atMs,
          ...(isCalculatedIn({ fromMs: atMs, toMs: atMs }) ? calculatedAt(atMs) : ofWindows),
        }));
    };
    return [
      ...load.blocks.flatMap((block) =>
        observed.get(block) === null ? [] : { atMs: block.fromMs, toMs: block.toMs, ...inBlock(block) },
      ),
      ...skipped.flatMap((part) => (part.near.some((block) => observed.get(block) === null) ? [] : inPart(part))),
      ...this.#modelledPeaksOf(replicas).filter(({ atMs }) => {
        const block = load.blocks[countBefore(load.blocks, ({ fromMs }) => fromMs <= atMs) - 1];
        return block !== undefined && observed.get(block) !== null;
      }),
      ...(observed.get(load.blocks.at(-1) as Block) === null ? [] : curves.points)
        .filter(({ atMs }) => atMs > this.#run.endMs && isCalculatedIn({ fromMs: atMs, toMs: atMs }))
        .map(({ atMs }) => ({ atMs, toMs: atMs, ...calculatedAt(atMs) })),
    ].sort((a, b) => a.atMs - b.atMs);
  }

  /** The worst moment of a gap is worse than that of its windows. A latency spike delays all that is written meanwhile. */
  #steadyExposure(peaks: readonly Exposure[]): Exposure {
    const { load, endMs } = this.#run;
    const size = { count: load.blocks.length, factor: endMs / sumOf(load.blocks, lengthMsOf) };
    const sorted = (field: Field): Float64Array => Float64Array.from(peaks, (peak) => peak[field].value).sort();
    const largest = (field: Field): number => mustExist(sorted(field).at(-1), "a peak");
    const spikeShare = SPIKE_MS / Math.max(1, largest("ageMs"));
    return exposureOf((field) => ({
      value: largest(field),
      low: 0,
      high: extrapolateMax(sorted(field), size, spikeShare * largest(field)),
    }));
  }
}

function meanAgeMsOf(samples: readonly { readonly ageMs: number }[]): number {
  return sumOf(samples, ({ ageMs }) => ageMs) / samples.length;
}

function exposureOf(of: (field: Field) => Estimate): Exposure {
  return { entries: of("entries"), bytes: of("bytes"), ageMs: of("ageMs") };
}

/** An observed exposure, with the range that it has in another run. Without a fault as its cause, that run need not have it at all. */
function withChance(observed: (field: Field) => number, hasCause: boolean): Exposure {
  const entries = Math.max(1, observed("entries"));
  const ageMs = observed("ageMs");
  const share = countMarginOf(entries) / entries;
  return exposureOf((field) => {
    const estimate = around(observed(field), field === "ageMs" ? ageMs && SPIKE_MS : share * observed(field));
    return hasCause ? estimate : { ...estimate, low: 0 };
  });
}

function worseOf(a: Exposure, b: Exposure): Exposure {
  return exposureOf((field) => largerOf(a[field], b[field]));
}

function rowOf(
  { entries, bytes, ageMs }: Exposure,
  uncertainty: RowUncertainty,
  prefix: string,
): Record<Field, number> {
  return {
    entries: uncertainty.count(`${prefix}entries`, entries),
    bytes: uncertainty.count(`${prefix}bytes`, bytes),
    ageMs: uncertainty.number(`${prefix}ageMs`, ageMs),
  };
}
