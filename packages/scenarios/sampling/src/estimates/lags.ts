// Replication lag and time to visible at full size. While a replica keeps up, they are as simulated. While it is behind or its link
// is busy, they come from the queue model.

import { mustExist, sumOf } from "@kvorum/base";
import { type EntryLag, entryLagsOf, intersectionOf, unionOf } from "@kvorum/scenario/internals";
import { REPETITIONS } from "../load/queue-model.ts";
import { type Block, type Interval, lengthMsOf, numberAt } from "../load/sample.ts";
import { type LinkStep, riseMsOf } from "./backlog-curves.ts";
import { around, countMaxOf, type Estimate, widened } from "./estimate.ts";
import type { Modelled, Population, PopulationSource, Sample } from "./population.ts";
import { RepetitionSamples } from "./repetition-samples.ts";
import type { SampledRun } from "./sampled-run.ts";

/** Entries that are committed within a few milliseconds have nearly the same lag, so more would only cost time. */
const LAGS_PER_BLOCK_MAX = 40;

interface Observed {
  readonly replica: number;
  /** Of the commit or the acknowledgement, by the cluster's clock. */
  readonly clockMs: number;
  readonly sample: Sample;
}

/** The model has one lag per entry, so the three kinds share its repetitions. */
export function entryLagsIn(
  run: SampledRun,
  region: string,
): Record<"replicationLagMs" | "shipLagMs" | "durableLagMs", PopulationSource<Sample>> {
  const { intervals, repetitionsIn } = modelledLagsOf(run, region, {
    intervals: run.curves.modelledFor(run.replicasIn(region)),
    countIn: (step) => (step.load.entries * lengthMsOf(step)) / lengthMsOf(step.load),
    countsAbandoned: false,
  });
  const byScope = new Map<readonly Interval[], ReturnType<typeof repetitionsIn>>();
  const modelled: Modelled<Sample> = {
    intervals,
    repetitionsIn: (scope) => byScope.getOrInsertComputed(scope, () => repetitionsIn(scope)),
  };
  return {
    replicationLagMs: { ...simulatedLagsIn(run, region, "applied"), modelled },
    shipLagMs: { ...simulatedLagsIn(run, region, "received"), modelled },
    durableLagMs: { ...simulatedLagsIn(run, region, "flushed"), modelled },
  };
}

function simulatedLagsIn(
  run: SampledRun,
  region: string,
  kind: "received" | "flushed" | "applied",
): PopulationSource<Sample> {
  const { history, replicas, endMs } = run.record;
  const observed = run.replicasIn(region).flatMap((replica) => {
    const lags = [...entryLagsOf(history, mustExist(replicas[replica], "a replica"), { kind, endMs })];
    const inBlock = run.byBlock(lags, ({ commit }) => commit.latestMs);
    return run.load.blocks.flatMap((block) =>
      thinned(inBlock(block)).map(([{ commit, lowMs, highMs }, weight]) => ({
        replica,
        clockMs: commit.latestMs,
        sample: { value: Number.isFinite(highMs) ? highMs : lowMs, low: lowMs, high: highMs, weight },
      })),
    );
  });
  const following = unionOf(
    run.load.blocks.flatMap(({ fromMs, clockFromMs }, i, all) =>
      history.primaryRegionAt(clockFromMs) === region ? [] : { fromMs, toMs: all[i + 1]?.fromMs ?? run.endMs },
    ),
  );
  return {
    ...perEntry(run),
    // The primary region has no lag, so a limit may cover all of a region's lags although it covers only a part of the entries.
    plannedIn: (interval) => sumOf(intersectionOf([interval], following), (it) => run.load.demand.writesIn(it)),
    samplesOf: samplerOf(run, observed),
    limitedTimes: (effect) => run.limits.timesOf(`${region} ${kind === "received" ? "shipLagMs" : "lag"}`, effect),
  };
}

/** The highest lag, and evenly spaced ones with the weight of all others. */
function thinned(lags: readonly EntryLag[]): readonly (readonly [lag: EntryLag, weight: number])[] {
  if (lags.length <= LAGS_PER_BLOCK_MAX) {
    return lags.map((lag) => [lag, 1]);
  }
  const highest = lags.reduce((a, b) => (b.highMs > a.highMs ? b : a));
  const others = lags.filter((lag) => lag !== highest);
  const weight = others.length / LAGS_PER_BLOCK_MAX;
  const spaced = Array.from(
    { length: LAGS_PER_BLOCK_MAX },
    (_, i) => others[Math.floor((i + 0.5) * weight)] ?? highest,
  );
  return [[highest, 1], ...spaced.map((lag) => [lag, weight] as const)];
}

export function perEntry(run: SampledRun): Omit<PopulationSource<Sample>, "samplesOf"> {
  return {
    trafficOf: ({ counters }) => counters.get("entries"),
    trafficIn: (skipped) => run.curves.totalIn("entries", skipped),
    plannedIn: (interval) => run.load.demand.writesIn(interval),
  };
}

export function entryCountOf({ limits }: SampledRun, entries: Population<Sample>): Estimate {
  const resentShare = entries.shareDueIn(limits.timesOf("entries", "failed"));
  return widened(
    entries.total(),
    resentShare * entries.size,
    resentShare > 0 ? Infinity : countMaxOf(entries.unsampled),
  );
}

export function timesToVisibleIn(run: SampledRun, region: string): PopulationSource<Sample> {
  const { runner, demand } = run.load;
  const observed = runner.probes
    .filter((probe) => probe.region === region)
    .map(({ ackedAtClockMs, waitedMs, isVisible, datacenter }) => ({
      replica: run.record.replicas.findIndex((it) => it.datacenter === datacenter),
      clockMs: ackedAtClockMs,
      sample: { value: waitedMs, low: waitedMs, high: isVisible ? waitedMs : Infinity, weight: 1 },
    }));
  const failed = runner.operations.filter(({ kind }) => kind === null).map(({ dueAtClockMs }) => dueAtClockMs);
  const started = run.byBlock([...failed, ...observed.map(({ clockMs }) => clockMs)], (clockMs) => clockMs);
  const replicas = run.replicasIn(region);
  const modelled = run.curves.modelledFor(replicas);
  // While the region is down, its probes read from another one.
  const running = replicas
    .flatMap((replica) => modelled.flatMap((interval) => run.curves.stepsIn(replica, interval)))
    .filter(({ load }) => load.state.role !== null);
  return {
    trafficOf: (block) => started(block).length,
    trafficIn: (skipped) => demand.visibilityProbesIn(skipped),
    samplesOf: samplerOf(run, observed),
    limitedTimes: (effect) => run.limits.timesOf(`${region} lag`, effect),
    modelled: modelledLagsOf(run, region, {
      intervals: unionOf(running),
      // A probe reads from one datacenter of the region.
      countIn: (step) => demand.visibilityProbesIn(step) / replicas.length,
      countsAbandoned: true,
    }),
  };
}

interface ModelledLagOptions {
  /** The time for which the model gives the backlog of every replica of the region. */
  readonly intervals: readonly Interval[];
  /** The entries or probes of a step, per replica. */
  readonly countIn: (step: LinkStep) => number;
  /** An entry that a forced failover abandons has no lag, but a probe waits for it without end. */
  readonly countsAbandoned: boolean;
}

function modelledLagsOf(run: SampledRun, region: string, options: ModelledLagOptions): Modelled<Sample> {
  const { curves } = run;
  const { intervals, countIn, countsAbandoned } = options;
  const replicas = run.replicasIn(region);
  const repetitionsIn = (scope: readonly Interval[]): readonly (readonly Sample[])[] => {
    const random = run.load.randomFor("lags");
    const steps = intersectionOf(scope, intervals)
      .flatMap((interval) => replicas.flatMap((replica) => curves.stepsIn(replica, interval)))
      .map((step) => ({ step, count: countIn(step) }))
      .filter(({ count }) => count > 0);
    return REPETITIONS.map((repetition) => {
      const samples = new RepetitionSamples();
      let peakMs = 0;
      let abandonedLagMs = 0;
      for (const { step, count } of steps) {
        const lagMs = numberAt(step.lagsMs, repetition);
        if (curves.isAbandoned(step.fromMs, lagMs)) {
          abandonedLagMs = lagMs;
        } else {
          samples.add(lagMs, count);
          const hasPeak = count > 1 && step.load.capacity > 0;
          peakMs = hasPeak ? Math.max(peakMs, lagMs + riseMsOf(step, repetition)) : peakMs;
        }
      }
      samples.add(peakMs, Number(peakMs > 0));
      const endless = { ...widened(around(abandonedLagMs), 0, Infinity), weight: 1 };
      return [...samples.toSamples(random), ...(countsAbandoned && abandonedLagMs > 0 ? [endless] : [])];
    });
  };
  return { intervals, repetitionsIn };
}

/** While the model has only some replicas of the region, it replaces the lags of those. */
function samplerOf(run: SampledRun, observed: readonly Observed[]): PopulationSource<Sample>["samplesOf"] {
  const { curves } = run;
  const inBlock = run.byBlock(observed, ({ clockMs }) => clockMs);
  const samplesOf: PopulationSource<Sample>["samplesOf"] = (block, nextMs) =>
    inBlock(block).flatMap(({ replica, clockMs, sample }) => {
      const simulated = { fromMs: run.scenarioMsOf(clockMs), toMs: run.scenarioMsOf(clockMs + sample.value) };
      const atMs = nextMs?.() ?? simulated.fromMs;
      const isAsSimulated =
        sample.high === Infinity ||
        !(curves.isCalculatedIn(replica, simulated) || curves.isCalculatedIn(replica, { fromMs: atMs, toMs: atMs }));
      // An entry from just before a disconnection is at the front of its backlog. It arrives as simulated, or later by the time skipped meanwhile.
      const isAtFront =
        !isAsSimulated &&
        nextMs === null &&
        curves.findStep(replica, atMs) === undefined &&
        curves.stepsIn(replica, simulated).some(({ load }) => load.capacity === 0);
      const atFront = { ...sample, high: Math.max(sample.high, lengthMsOf(simulated)) };
      const lag = isAsSimulated ? sample : isAtFront ? atFront : curves.lagAt(replica, atMs);
      return lag === null ? [] : { value: lag.value, low: lag.low, high: lag.high, weight: sample.weight };
    });
  // Each phase and each percentile next to a fault asks for a block's own samples again.
  const own = new Map<Block, readonly Sample[]>();
  return (block, nextMs) =>
    nextMs === null ? own.getOrInsertComputed(block, () => samplesOf(block, null)) : samplesOf(block, nextMs);
}
