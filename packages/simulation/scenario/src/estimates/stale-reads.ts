// Stale reads at full size. A read is stale if one of the writes that its replica lacked changed its key. Where those writes were simulated,
// that is observed. Where they were skipped, or a hit is too rare to be sampled, the read counts with its probability: 1 − (1 − p)^n, for
// n missed writes of which a share p goes to its key.
import { createPrng, mustExist, type Prng } from "@kvorum/base";
import { MISSED_VERSIONS_MAX } from "../limits.ts";
import { type Missed, MissedVersions } from "../measurements/missed-versions.ts";
import type { EventualRead } from "../recording/eventual-reads.ts";
import type { RegionMetrics } from "../report/region-schema.ts";
import { type WorkloadKey, workloadKeyOf } from "../sampling/key-model.ts";
import { RARELY_STALE } from "../sampling/limits.ts";
import { type Block, type Interval, sumOf } from "../sampling/sample.ts";
import { weightOf } from "./client-operations.ts";
import { estimateDistribution } from "./distributions.ts";
import { around, atMost, countMarginOf, type Estimate, type RowUncertainty, times, widened } from "./estimate.ts";
import { Population, type PopulationSource, type Sample, type Scope } from "./population.ts";
import type { SampledRun } from "./sampled-run.ts";

interface ObservedRead {
  readonly read: EventualRead;
  readonly replica: number;
  readonly servedAtMs: number;
  readonly missed: Missed;
  /** All that its replica lacked. */
  readonly missedWrites: number;
  readonly ageMs: number;
  /** The share of all writes that change what it read. */
  readonly writeShare: Estimate;
  readonly isList: boolean;
}

/** The value is its staleness, if it is stale. */
interface ReadSample extends Sample {
  readonly probability: Estimate;
  readonly versions: number;
  readonly isObserved: boolean;
}

/** How far the keys of a page may be from their expected spacing. */
const PAGE_SPAN_ERROR = 0.3;

export class StaleReads {
  readonly #run: SampledRun;
  readonly #inBlock: (block: Block) => readonly ObservedRead[];

  constructor(run: SampledRun, reads: readonly EventualRead[]) {
    const { history, replicas } = run.record;
    const versions = new MissedVersions(history);
    const writesBefore = [0];
    for (const { logged } of history.commits) {
      writesBefore.push((writesBefore.at(-1) ?? 0) + Math.max(1, logged?.keys?.length ?? 0));
    }
    this.#run = run;
    const observed = reads.map((read): ObservedRead => {
      const replica = replicas.findIndex(({ datacenter }) => datacenter === read.datacenter);
      const clockMs =
        replicas[replica]?.takeRead(read.fingerprint, read.sentAtMs, read.answeredAtMs) ?? read.answeredAtMs;
      const spans = history.missedBy(read, clockMs, "latestMs");
      const servedAtMs = run.scenarioMsOf(clockMs);
      return {
        read,
        replica,
        servedAtMs,
        missed: versions.atLeast(read, clockMs),
        missedWrites: sumOf(spans, ({ from, to }) => (writesBefore[to] ?? 0) - (writesBefore[from] ?? 0)),
        ageMs: clockMs - (history.commits[spans[0]?.from ?? -1]?.latestMs ?? clockMs),
        writeShare: this.#writeShareOf(read, replica, servedAtMs),
        isList: typeof read.covered[0] !== "string",
      };
    });
    this.#inBlock = run.byBlock(observed, ({ read }) => read.sentAtMs);
  }

  estimate(region: string, scope: Scope, uncertainty: RowUncertainty): RegionMetrics["staleReads"] {
    const source = this.#sourceFor(region);
    const all = new Population(scope, source);
    const reads = all.total();
    const shareAt = (end: keyof Estimate): number => all.share(({ probability }) => probability[end])[end];
    // Observed reads that could have been stale are a finite number of trials, also if none of them was.
    const unseen = all.unseenShare * Number(all.sum(({ isObserved }) => Number(isObserved)) > 0);
    const sampled = { value: shareAt("value"), low: shareAt("low"), high: shareAt("high") };
    const chance = sampled.value > 0 ? (1 + countMarginOf((sampled.value * reads.value) / 2)) / reads.value : 0;
    const share = atMost(
      {
        ...sampled,
        low: Math.max(0, Math.min(sampled.low, sampled.value - chance)),
        high: Math.max(sampled.high, sampled.value + chance) + unseen,
      },
      1,
    );
    const stale = widened(times(share, reads.value), share.value * (reads.high - reads.value));
    const staleOnes = new Population(scope, {
      ...source,
      samplesOf: (block, nextMs) =>
        source
          .samplesOf(block, nextMs)
          .flatMap((it) =>
            it.probability.value > 0 && stale.value >= 0.5 ? { ...it, weight: it.weight * it.probability.value } : [],
          ),
    });
    const versionsMax = staleOnes.largest(({ versions }) => versions);
    if (reads.value > 0) {
      uncertainty.number("staleReads.percent", times(share, 100));
    }
    const versionsMargin = Math.round(stale.high) && 2 + countMarginOf(versionsMax) + versionsMax / 4;
    return {
      reads: uncertainty.count("staleReads.reads", reads),
      stale: uncertainty.count("staleReads.stale", stale),
      stalenessMs: estimateDistribution(staleOnes, {
        run: this.#run,
        name: "staleReads.stalenessMs",
        uncertainty,
        count: stale,
      }),
      versionsMissedMax: uncertainty.count(
        "staleReads.versionsMissedMax",
        atMost(around(versionsMax, versionsMargin), MISSED_VERSIONS_MAX),
      ),
    };
  }

  #sourceFor(region: string): PopulationSource<ReadSample> {
    const streams = [`${region} eventualRead`, `${region} list`] as const;
    const random = createPrng(0, "staleness");
    return {
      trafficOf: ({ counters }) => sumOf(streams, (stream) => counters.get(`due ${stream}`)),
      trafficIn: (skipped) => sumOf(streams, (stream) => this.#run.load.demand.countOf(stream, skipped)),
      samplesOf: (block, nextMs) => {
        const [ofRead = 1, ofList = 1] = streams.map((stream) => weightOf(block, stream));
        return this.#inBlock(block)
          .filter(({ read }) => read.region === region)
          .map((it) =>
            this.#sampleOf(it, { atMs: nextMs?.() ?? it.servedAtMs, weight: it.isList ? ofList : ofRead }, random),
          );
      },
    };
  }

  #sampleOf(observed: ObservedRead, { atMs, weight }: Record<"atMs" | "weight", number>, random: Prng): ReadSample {
    const { curves } = this.#run;
    const { replica, servedAtMs, missed, missedWrites, writeShare, isList } = observed;
    const isCalculated = [atMs, servedAtMs].some((ms) => curves.isCalculatedIn(replica, { fromMs: ms, toMs: ms }));
    // A page of the sparser simulated data covers too many keys, so its observation is of no use.
    if (!isCalculated && !isList && writeShare.high * missedWrites >= RARELY_STALE) {
      const probability = around(Number(missed.versions > 0));
      return { ...around(missed.stalenessMs), weight, probability, versions: missed.versions, isObserved: true };
    }
    const { writes, ageMs } = isCalculated
      ? curves.backlogAt(replica, atMs)
      : { writes: around(missedWrites), ageMs: around(observed.ageMs) };
    const chanceAt = (end: keyof Estimate): number => 1 - (1 - Math.min(1, writeShare[end])) ** writes[end];
    const probability = { value: chanceAt("value"), low: chanceAt("low"), high: chanceAt("high") };
    // The first missed write to the key is geometrically distributed among the missed writes.
    const earlier =
      Math.floor(Math.log(1 - random.float() * probability.value) / Math.log(1 - Math.min(1, writeShare.value))) || 0;
    const place = earlier === 0 ? 0 : Math.min(1, (earlier - random.float()) / Math.max(1, writes.value - 1));
    const stalenessMs = isCalculated ? this.#stalenessAt(atMs, ageMs, place) : times(ageMs, 1 - place);
    return {
      ...stalenessMs,
      weight,
      probability,
      versions: Math.ceil(writeShare.value * writes.value),
      isObserved: false,
    };
  }

  /** @param place the share of the missed writes that precede the one in question */
  #stalenessAt(atMs: number, ageMs: Estimate, place: number): Estimate {
    const writtenAtMs = this.#run.curves.timeOfShare({ fromMs: atMs - ageMs.value, toMs: atMs }, place);
    return times(ageMs, ageMs.value && Math.max(0, atMs - writtenAtMs) / ageMs.value);
  }

  #writeShareOf({ covered: [covered = ""], region }: EventualRead, replica: number, atMs: number): Estimate {
    const { load, curves } = this.#run;
    const key = keyOf(typeof covered === "string" ? covered : covered[0]);
    const isCalculated = curves.isCalculatedIn(replica, { fromMs: atMs, toMs: atMs });
    const ageMs = isCalculated ? curves.backlogAt(replica, atMs).ageMs.value : 0;
    const missed: Interval = { fromMs: Math.max(0, atMs - Math.max(ageMs, 1_000)), toMs: atMs };
    const lister = load.demand.activities.find(
      (it) => it.stream === `${region} list` && it.workload.keys.prefix === key.prefix,
    );
    const span =
      (lister?.workload.listLimit ?? 1) / Math.max(Number.EPSILON, load.keys.contentOf(key, missed.fromMs).presence);
    const share = load.keys.writeShareOf(key, typeof covered === "string" ? 1 : Math.round(span), missed);
    // Reads of the latest keys follow the writes, which no fixed probability describes.
    return load.keys.isRandom(key.prefix)
      ? around(share, typeof covered === "string" ? 0 : PAGE_SPAN_ERROR * share)
      : { value: share, low: 0, high: 1 };
  }
}

/** @param text as keyTextOf gives it, for the default database */
function keyOf(text: string): WorkloadKey {
  return mustExist(
    workloadKeyOf(Buffer.from(text.slice(text.indexOf("\n") + 1), "latin1")) ?? undefined,
    "a workload's key",
  );
}
