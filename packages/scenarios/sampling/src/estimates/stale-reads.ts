// Stale reads at full size. A read is stale if one of the writes that its replica lacked changed its key. Where those writes were simulated,
// that is observed. Where they were skipped, or a hit is too rare to be sampled, the read counts with its probability: 1 − (1 − p)^n, for
// n missed writes under its key's prefix, of which a share p goes to its key.

import { countBefore, createPrng, mustExist, type Prng, sumOf } from "@kvorum/base";
import type { RegionMetrics } from "@kvorum/report";
import {
  type EventualRead,
  intersectionOf,
  MISSED_VERSIONS_MAX,
  type Missed,
  MissedVersions,
  unionOf,
} from "@kvorum/scenario/internals";
import { type KeyWriter, type WorkloadKey, workloadKeyOf } from "../load/key-model.ts";
import { DISCONNECTED_MS, MISSED_EVENTS_MAX } from "../load/limits.ts";
import { type Block, type Interval, lengthMsOf } from "../load/sample.ts";
import { weightOf } from "./client-operations.ts";
import { estimateDistribution } from "./distributions.ts";
import {
  around,
  atMost,
  countMarginOf,
  countMaxOf,
  type Estimate,
  type RowUncertainty,
  sumOfEstimates,
  times,
  widened,
} from "./estimate.ts";
import { Population, type PopulationSource, type Sample, type Scope } from "./population.ts";
import type { SampledRun } from "./sampled-run.ts";

/** A read is counted with its probability of being stale if that is below this, since a sample would hold too few stale ones. */
const RARELY_STALE = 0.2;

interface ObservedRead {
  readonly read: EventualRead;
  readonly replica: number;
  readonly servedAtMs: number;
  readonly missed: Missed;
  /** The writes under its prefix that its replica lacked, and the age of the first. */
  readonly missedWrites: number;
  readonly ageMs: number;
  readonly prefix: string;
  readonly writers: readonly KeyWriter[];
  /** The share of the missed writes that change what it read. */
  readonly writeShare: Estimate;
  readonly isList: boolean;
}

type Target = Pick<ObservedRead, "prefix" | "writers" | "isList">;

/** The value is its staleness, if it is stale. */
interface ReadSample extends Sample {
  readonly probability: Estimate;
  readonly versions: number;
  readonly isObserved: boolean;
}

/** How far the keys of a page may be from their expected spacing. */
const PAGE_SPAN_ERROR = 0.3;
/** The writers' rates are compared over at least this time, in ms: two blocks, since their successes are known per block. */
const RATE_INTERVAL_MS_MIN = 1_000;
/** A calculated staleness is found to this share of the backlog's age, which is itself less certain. */
const STALENESS_PRECISION = 0.001;

export class StaleReads {
  readonly #run: SampledRun;
  readonly #inBlock: (block: Block) => readonly ObservedRead[];

  constructor(run: SampledRun, reads: readonly EventualRead[]) {
    const { history, replicas } = run.record;
    const versions = new MissedVersions(history);
    const writesByPrefix = Map.groupBy(
      history.commits.flatMap(({ logged }, position) => (logged?.keys ?? []).map((key) => ({ key, position }))),
      ({ key }) => keyOf(key)?.prefix,
    );
    this.#run = run;
    const observed = reads.map((read): ObservedRead => {
      const replica = replicas.findIndex(({ datacenter }) => datacenter === read.datacenter);
      const clockMs =
        replicas[replica]?.takeRead(read.fingerprint, read.sentAtMs, read.answeredAtMs) ?? read.answeredAtMs;
      const servedAtMs = run.scenarioMsOf(clockMs);
      const target = this.#targetOf(read, replica, servedAtMs);
      const writes = writesByPrefix.get(target.prefix) ?? [];
      const writesBefore = (limit: number): number => countBefore(writes, ({ position }) => position < limit);
      const spans = history
        .missedBy(read, clockMs, "latestMs")
        .map(({ from, to }) => ({ from: writesBefore(from), to: writesBefore(to) }))
        .filter(({ from, to }) => from < to);
      const first = history.commits[writes[spans[0]?.from ?? -1]?.position ?? -1];
      const ageMs = clockMs - (first?.latestMs ?? clockMs);
      return {
        read,
        replica,
        servedAtMs,
        missed: versions.atLeast(read, clockMs),
        missedWrites: sumOf(spans, ({ from, to }) => to - from),
        ageMs,
        prefix: target.prefix,
        writers: target.writers,
        isList: target.isList,
        writeShare: this.#writeShareOf(target, intervalBefore(servedAtMs, ageMs)),
      };
    });
    this.#inBlock = run.byBlock(observed, ({ read }) => read.sentAtMs);
  }

  estimate(region: string, scope: Scope, uncertainty: RowUncertainty): RegionMetrics["staleReads"] {
    const source = this.#sourceFor(region, scope);
    const all = new Population(scope, source);
    const reads = all.count();
    const shareAt = (end: keyof Estimate): number => all.share(({ probability }) => probability[end])[end];
    // Observed reads that could have been stale are a finite number of trials, also if none of them was.
    const unseen = all.unseenShare * Number(all.sum(({ isObserved }) => Number(isObserved)) > 0);
    const sampled = { value: shareAt("value"), low: shareAt("low"), high: shareAt("high") };
    const chance = sampled.value > 0 ? (2 + countMarginOf((sampled.value * reads.value) / 2)) / reads.value : 0;
    const unbounded = all.shareDueIn(
      unionOf([
        ...this.#run.limits.timesOf(`${region} lag`, "slower"),
        ...this.#run.limits.timesOf(`${region} eventualRead`, "better"),
      ]),
    );
    const share = atMost(
      {
        ...sampled,
        low: Math.max(0, Math.min(sampled.low, sampled.value - chance) - unbounded),
        high:
          Math.max(
            sampled.value + chance,
            reads.value && countMaxOf((sampled.high + unseen) * reads.value) / reads.value,
          ) + unbounded,
      },
      1,
    );
    const stale = { value: share.value * reads.value, low: share.low * reads.low, high: share.high * reads.high };
    const staleOnes = new Population(scope, {
      ...source,
      limitedTimes: (effect) => this.#run.limits.timesOf(`${region} lag`, effect),
      // Every read behind a limited lag may be stale, so those may be most of the stale ones.
      plannedIn: (interval) =>
        sampled.value * source.trafficIn(interval) +
        sumOf(intersectionOf([interval], this.#run.limits.timesOf(`${region} lag`, "slower")), source.trafficIn),
      samplesOf: (block, nextMs) =>
        source
          .samplesOf(block, nextMs)
          .flatMap((it) =>
            it.probability.value > 0 && stale.value >= 0.5 ? { ...it, weight: it.weight * it.probability.value } : [],
          ),
    });
    const peaks = this.#run.replicasIn(region).flatMap((it) => this.#run.curves.findPeakIn(it, scope.intervals) ?? []);
    // One read of a hot key decides the maximum, and the windows may have had none while the replica was behind.
    const isBehind = peaks.some(({ ageMs }) => ageMs.high > DISCONNECTED_MS);
    const versionsMax = staleOnes.largest(({ versions }) => versions);
    if (reads.value > 0) {
      uncertainty.number("staleReads.percent", times(share, 100));
    }
    const versionsMargin =
      unbounded > 0 ? Infinity : Math.round(stale.high) && 2 + countMarginOf(versionsMax) + versionsMax / 4;
    return {
      reads: uncertainty.count("staleReads.reads", reads),
      stale: uncertainty.count("staleReads.stale", stale),
      stalenessMs: estimateDistribution(staleOnes, {
        run: this.#run,
        name: "staleReads.stalenessMs",
        subject: `${region} staleReads`,
        shifts: this.#run.shifts.ofLag(region),
        uncertainty,
        count: stale,
        delayMsMax: this.#run.limits.delayMsMaxIn(region, scope.intervals),
        possible: { low: Infinity, high: Math.max(0, ...peaks.map(({ ageMs }) => ageMs.high)) },
      }),
      versionsMissedMax: uncertainty.count(
        "staleReads.versionsMissedMax",
        atMost(widened(around(versionsMax), versionsMargin, isBehind ? Infinity : versionsMargin), MISSED_VERSIONS_MAX),
      ),
    };
  }

  #sourceFor(region: string, { blocks, intervals }: Scope): PopulationSource<ReadSample> {
    const streams = [`${region} eventualRead`, `${region} list`] as const;
    const random = createPrng(0, "staleness");
    const simulatedMs = sumOf(blocks, (block) =>
      intervals.some(({ fromMs, toMs }) => fromMs <= block.fromMs && block.fromMs < toMs) ? lengthMsOf(block) : 0,
    );
    // The simulated time may have no write of a rare writer. Such a write is missed for about the replica's delay.
    const unseenPerMs = new Map(
      this.#run.load.demand.writes.map((writer) => [
        writer,
        Math.min(MISSED_EVENTS_MAX / simulatedMs, sumOf(intervals, writer.countIn) / sumOf(intervals, lengthMsOf)),
      ]),
    );
    const replicas = this.#run.replicasIn(region);
    const delaysMs = this.#run.load.backlogs.replicas.map(({ delayMs }) => delayMs);
    const unseenOf = ({ writers, replica }: ObservedRead): number =>
      2 *
      mustExist(delaysMs[replica], "a replica") *
      sumOf(writers, ({ writer, share }) => share * mustExist(unseenPerMs.get(writer), "a writer"));
    return {
      trafficOf: ({ counters }) => sumOf(streams, (stream) => counters.get(`due ${stream}`)),
      trafficIn: (skipped) => sumOf(streams, (stream) => this.#run.load.demand.countOf(stream, skipped)),
      isCalculatedIn: (skipped) => replicas.some((replica) => this.#run.curves.isCalculatedIn(replica, skipped)),
      samplesOf: (block, nextMs) => {
        const [ofRead = 1, ofList = 1] = streams.map((stream) => weightOf(block, stream));
        return this.#inBlock(block)
          .filter(({ read }) => read.region === region)
          .map((it) =>
            this.#sampleOf(
              it,
              { atMs: nextMs?.() ?? it.servedAtMs, weight: it.isList ? ofList : ofRead, unseen: unseenOf(it) },
              random,
            ),
          );
      },
    };
  }

  /** `unseen` is the most that writes outside the sample can add to its probability. */
  #sampleOf(
    observed: ObservedRead,
    { atMs, weight, unseen }: Record<"atMs" | "weight" | "unseen", number>,
    random: Prng,
  ): ReadSample {
    const { curves } = this.#run;
    const { replica, servedAtMs, missed, missedWrites, writeShare, isList } = observed;
    const isCalculated = [atMs, servedAtMs].some((ms) => curves.isCalculatedIn(replica, { fromMs: ms, toMs: ms }));
    if (isCalculated) {
      return this.#calculatedSampleOf(observed, { atMs, weight }, random);
    }
    // A page of the sparser simulated data covers too many keys, so its observation is of no use.
    if (!isList && writeShare.high * missedWrites >= RARELY_STALE) {
      const probability = around(Number(missed.versions > 0));
      return { ...around(missed.stalenessMs), weight, probability, versions: missed.versions, isObserved: true };
    }
    const chanceAt = (end: keyof Estimate): number => 1 - (1 - writeShare[end]) ** missedWrites;
    const probability = {
      value: chanceAt("value"),
      low: chanceAt("low"),
      high: Math.min(1, chanceAt("high") + unseen),
    };
    // The first missed write to the key is geometrically distributed among the missed writes.
    const earlier = Math.floor(Math.log(1 - random.float() * probability.value) / Math.log(1 - writeShare.value)) || 0;
    const place = earlier === 0 ? 0 : Math.min(1, (earlier - random.float()) / Math.max(1, missedWrites - 1));
    const value = observed.ageMs * (1 - place);
    const versions = Math.ceil(writeShare.value * missedWrites);
    return { value, low: value, high: value, weight, probability, versions, isObserved: false };
  }

  /** Behind a calculated backlog, the missed writes to the key are Poisson distributed. */
  #calculatedSampleOf(
    observed: ObservedRead,
    { atMs, weight }: Record<"atMs" | "weight", number>,
    random: Prng,
  ): ReadSample {
    const ageMs = this.#run.curves.typicalAgeAt(observed.replica, atMs);
    const changesWithin = (durationMs: number): Estimate =>
      this.#changesIn(observed, { fromMs: atMs - durationMs, toMs: atMs });
    const chanceAt = (end: keyof Estimate): number => -Math.expm1(-changesWithin(ageMs[end])[end]);
    const probability = { value: chanceAt("value"), low: chanceAt("low"), high: chanceAt("high") };
    const changes = changesWithin(ageMs.value).value;
    // The expected changes before the first one are exponentially distributed. Bisection finds the time that has the rest after it.
    const rest = changes + Math.log1p(-random.float() * probability.value);
    let share = 0.5;
    for (let step = 0.25; step > STALENESS_PRECISION; step /= 2) {
      share += changesWithin(share * ageMs.value).value < rest ? step : -step;
    }
    return { ...times(ageMs, share), weight, probability, versions: Math.ceil(changes), isObserved: false };
  }

  /** The expected number of writes that changed what was read. */
  #changesIn({ prefix, writers, isList }: Target, interval: Interval): Estimate {
    const { load, committed } = this.#run;
    const changes = sumOfEstimates(
      writers.map(({ writer, share }) => times(committed.countIn(writer, interval), share)),
    );
    // Reads of the latest keys follow the writes, which no fixed probability describes.
    return load.keys.isRandom(prefix)
      ? widened(changes, isList ? PAGE_SPAN_ERROR * changes.value : 0)
      : { value: changes.value, low: 0, high: Infinity };
  }

  #writeShareOf(target: Target, interval: Interval): Estimate {
    const writes = sumOf(target.writers, ({ writer }) => this.#run.committed.countIn(writer, interval).value);
    // A write that timed out can have been committed all the same.
    return writes > 0
      ? atMost(times(this.#changesIn(target, interval), 1 / writes), 1)
      : around(Math.max(0, ...target.writers.map(({ share }) => share)));
  }

  #targetOf({ covered: [covered = ""], region }: EventualRead, replica: number, atMs: number): Target {
    const { load, curves } = this.#run;
    const isList = typeof covered !== "string";
    const key = mustExist(keyOf(isList ? covered[0] : covered) ?? undefined, "a workload's key");
    const isCalculated = curves.isCalculatedIn(replica, { fromMs: atMs, toMs: atMs });
    const { fromMs } = intervalBefore(atMs, isCalculated ? curves.backlogAt(replica, atMs).ageMs.value : 0);
    const lister = load.demand.activities.find(
      (it) => isList && it.stream === `${region} list` && it.workload.keys.prefix === key.prefix,
    );
    const span =
      lister && lister.workload.listLimit / Math.max(Number.EPSILON, load.keys.contentOf(key, fromMs).presence);
    return { prefix: key.prefix, writers: load.keys.writersOf(key, Math.round(span ?? 1), fromMs), isList };
  }
}

function intervalBefore(toMs: number, durationMs: number): Interval {
  return { fromMs: Math.max(0, toMs - Math.max(durationMs, RATE_INTERVAL_MS_MIN)), toMs };
}

/** Null for a probe's key. @param text as keyTextOf gives it, for the default database */
function keyOf(text: string): WorkloadKey | null {
  return workloadKeyOf(Buffer.from(text.slice(text.indexOf("\n") + 1), "latin1"));
}
