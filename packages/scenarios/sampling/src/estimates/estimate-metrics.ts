// The metrics of a sampled run, at full size and with their uncertainty. What cannot be estimated is left out: the audit of session
// guarantees, with its examples, and the diagrams of single writes.

import { mustExist, type Region, sumOf } from "@kvorum/base";
import {
  type Measured,
  type Recovery,
  type RegionRow,
  type Report,
  rangeOf,
  type WorkloadRow,
  withCaveats,
} from "@kvorum/report";
import { COUNT_OF, type Findings, type MetricContext, unionOf, visibilityOfCurve } from "@kvorum/scenario/internals";
import type { Activity } from "../load/demand.ts";
import { countIn } from "../load/sample.ts";
import { estimateDistribution } from "./distributions.ts";
import { around, largerOf, RowUncertainty, widened } from "./estimate.ts";
import { estimateDurability, estimateFailovers, estimateOutages } from "./fault-effects.ts";
import { entryCountOf, perEntry } from "./lags.ts";
import { type Modelled, Population, type Sample, type Scope } from "./population.ts";
import type { OperationSample } from "./queued-operations.ts";
import { RegionBacklogs } from "./region-backlogs.ts";
import { type EstimatedRegion, RegionEstimates } from "./region-estimates.ts";
import { estimateLink, estimateMachine, estimateRegionLinks, estimateSaturation } from "./resource-use.ts";
import type { SampledRun } from "./sampled-run.ts";
import { StaleReads } from "./stale-reads.ts";

/** Counts of queues and watches that are known only when the load has ended. No window has them, so a sample gives a lower bound. */
const FINAL_COUNTS = ["undelivered", "deadLetters", "goingBack", "missedLast"];

export function estimateMetrics(run: SampledRun, context: MetricContext): Omit<Measured, "topology" | "faults"> {
  const { findings } = context;
  const { plan, failovers } = findings;
  const recordedPhases = plan.phases.filter((phase) => phase.recorded);
  const recorded = run.scopeOf(recordedPhases);
  const uncertainty = new RowUncertainty();
  const backlogs = new RegionBacklogs(run);
  const recoveries = backlogs.recoveries(context.rttMs);
  const staleReads = new StaleReads(run, findings.reads.all);
  const regions = findings.recorder.regions.map(({ region }) => {
    const estimates = new RegionEstimates(run, region, staleReads);
    const whole = estimates.in(recorded);
    return {
      row: regionRow(
        whole,
        recoveries.filter((it) => it.region === region),
        context,
      ),
      byPhase: new Map(
        recordedPhases.map((it) => [it, recordedPhases.length > 1 ? estimates.in(run.scopeOf([it])) : whole]),
      ),
      series: { region, points: estimates.operations.series(plan.bucketMs) },
    };
  });
  const saturation = estimateSaturation(run, findings.traffic.links);
  uncertainty.count("saturation.count", saturation.count);
  uncertainty.number("saturation.lagGrowthMsPerSecond", saturation.lagGrowthMsPerSecond);
  const machines = findings.samples.machines.rows.map((row) => estimateMachine(run, recorded, row));
  return {
    links: context.links.map((link) => ({ ...link, ...estimateLink(run, recorded, link) })),
    ...regionLinksIn(run, recorded),
    ...(machines.length > 0 && { machines }),
    saturation: saturation.rows,
    regions: regions.map(({ row }) => withCaveats(row, null)),
    phases: plan.phases.map((phase) => ({
      name: phase.name,
      fromMs: phase.fromMs,
      toMs: phase.fromMs + phase.durationMs,
      recorded: phase.recorded,
      regions: regions.flatMap(({ byPhase }) => byPhase.get(phase)?.metrics ?? []).map((row) => withCaveats(row, null)),
      links: phase.recorded ? context.links.map((link) => estimateLink(run, run.scopeOf([phase]), link)) : [],
      ...(phase.recorded && regionLinksIn(run, run.scopeOf([phase]))),
    })),
    quorumMs: quorumOf(run, recorded, findings, uncertainty),
    durability: estimateDurability(run, { durability: context.durability, failovers }, uncertainty),
    recoveries,
    backlogs: backlogs.periods(context.rttMs),
    outages: estimateOutages(run, context.availability.samples, context.availability.context, uncertainty),
    ...(context.otherAvailability && {
      // Their number is no metric, so its range is not kept.
      otherOutages: context.otherAvailability.flatMap((it) =>
        estimateOutages(run, it.samples, it.context, new RowUncertainty()),
      ),
    }),
    failovers: estimateFailovers(run, failovers),
    workloads: context.workloads.map((row, position) => workloadRow(run, row, position)),
    series: {
      bucketMs: plan.bucketMs,
      clients: regions.map(({ series }) => series),
      replicas: backlogs.replicaSeries,
      exposure: backlogs.exposureSeries,
    },
    staleGroups: [],
    spaceTimes: [],
    uncertainty: uncertainty.ranges,
  };
}

function regionLinksIn(run: SampledRun, scope: Scope): Pick<Measured, "regionLinks"> {
  const regionLinks = estimateRegionLinks(run, scope);
  return regionLinks.length === 0 ? {} : { regionLinks };
}

function regionRow(
  { metrics, cdf }: EstimatedRegion,
  recoveries: readonly Recovery[],
  { findings, predict }: MetricContext,
): RegionRow {
  const { region, staleReads, timeToVisibleMs } = metrics;
  const uncertainty = new RowUncertainty();
  const audit = findings.spaceTimeTraces.breaches.find((it) => it.region === region);
  // Only a stale read can violate a session guarantee, and the audit saw only the simulated ones.
  const violations = (name: "readYourWrites" | "monotonicReads"): number => {
    const { high } = rangeOf(metrics, "staleReads.stale", staleReads.stale);
    return uncertainty.count(`staleReads.${name}`, { value: audit?.[name] ?? 0, low: 0, high });
  };
  const catchUp = recoveries
    .map((it) => rangeOf(it, "catchUpMs", it.catchUpMs ?? Infinity))
    .reduce(largerOf, around(0));
  const row = {
    ...metrics,
    staleReads: {
      ...staleReads,
      readYourWrites: violations("readYourWrites"),
      monotonicReads: violations("monotonicReads"),
    },
    ...(recoveries.length > 0 && {
      catchUpMs: uncertainty.duration("catchUpMs", catchUp),
    }),
    cdf,
    visibility: visibilityOfCurve(cdf.timeToVisibleMs ?? null, timeToVisibleMs?.p999 ?? 0, predict(region as Region)),
  };
  return { ...row, uncertainty: { ...metrics.uncertainty, ...uncertainty.ranges } };
}

function quorumOf(
  run: SampledRun,
  scope: Scope,
  { quorums }: Findings,
  uncertainty: RowUncertainty,
): Report["quorumMs"] {
  const inBlock = run.byBlock(quorums, ({ atMs }) => atMs);
  const population = new Population(scope, {
    ...perEntry(run),
    limitedTimes: (effect) => run.limits.timesOf("quorumMs", effect),
    samplesOf: (block) =>
      inBlock(block).map(({ quorumMs }) => ({
        ...around(quorumMs),
        weight: 1,
      })),
  });
  return estimateDistribution(population, {
    run,
    name: "quorumMs",
    subject: "quorumMs",
    shifts: run.shifts.ofCommits,
    uncertainty,
    count: entryCountOf(run, population),
  });
}

function workloadRow(run: SampledRun, row: WorkloadRow, position: number): WorkloadRow {
  const uncertainty = new RowUncertainty();
  const { demand } = run.load;
  const curve = mustExist(demand.curves[position], "a workload's rate");
  const canRetry = countIn(run.load.blocks, `workload ${position} transactions`) > 0;
  const counts = Object.entries(row.counts).map(([name, simulated]) => {
    if (FINAL_COUNTS.includes(name)) {
      return [name, uncertainty.count(`counts.${name}`, widened(around(simulated), 0, Infinity))];
    }
    // A message that waits through a gap is delivered outside the windows, so deliveries are estimated from the enqueued messages.
    const [counter, share] = name === "delivered" ? ["enqueued", simulated / (row.counts.enqueued || 1)] : [name, 1];
    const activities = demand.activities.filter(
      ({ workload, action }) => workload === demand.workloads[position] && COUNT_OF[action] === name,
    );
    const population = new Population(run.scopeOf(run.plan.phases), {
      trafficOf: ({ counters }) => counters.get(`workload ${position} due`),
      trafficIn: (skipped) => curve.countIn(skipped),
      samplesOf: ({ counters }) => [{ ...around(share * counters.get(`workload ${position} ${counter}`)), weight: 1 }],
      modelled: modelledCountOf(run, activities),
      limitedTimes: (effect) => unionOf(activities.flatMap(({ stream }) => run.limits.timesOf(stream, effect))),
    });
    // Conflicts and redeliveries come in bursts, which the windows may all have missed.
    const isRetries = name === "retries" && canRetry;
    const unseen = isRetries || name === "duplicates" ? population.unseenShare * population.size : 0;
    const isUnknown =
      isRetries && run.limits.timesOf(`${demand.workloads[position]?.clientRegion} transaction`, "slower").length > 0;
    const count = population.count(({ value }) => value);
    return [
      name,
      uncertainty.count(`counts.${name}`, isUnknown ? around(count.value, Infinity) : widened(count, 0, unseen)),
    ];
  });
  return { ...row, counts: Object.fromEntries(counts), uncertainty: uncertainty.ranges };
}

/** The successes that a workload counts under a name, for the time in which a queue decides them. */
function modelledCountOf(run: SampledRun, activities: readonly Activity[]): Modelled<Sample> {
  const { intervals, repetitionsIn } = run.queued.of(activities);
  const countOf = (samples: readonly OperationSample[]): Sample[] => [
    { ...around(sumOf(samples, ({ code, weight }) => (code === null ? weight : 0))), weight: 1 },
  ];
  return { intervals, repetitionsIn: (scope) => (intervals.length === 0 ? [] : repetitionsIn(scope).map(countOf)) };
}
