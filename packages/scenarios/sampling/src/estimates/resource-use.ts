// The use of links, CPUs and disks at full size, and the periods in which one of them was saturated.

import { mustExist, sumOf } from "@kvorum/base";
import { type LinkTraffic, type MachineRow, rangeOf, SATURATION, type Saturation } from "@kvorum/report";
import {
  findPosition,
  findSaturation,
  intersectionOf,
  type LinkLog,
  MACHINE_SATURATION,
  machineSaturationOf,
  type PlacedPhase,
  startingIn,
  unionOf,
} from "@kvorum/scenario/internals";
import { isBusy, type QueueLoad, type QueueStep, REPETITIONS } from "../load/queue-model.ts";
import { MACHINE_RESOURCES } from "../load/request-demand.ts";
import {
  type CounterName,
  type Interval,
  lengthMsOf,
  numberAt,
  overlapping,
  type ReplicaBacklog,
} from "../load/sample.ts";
import type { LinkStep } from "./backlog-curves.ts";
import {
  around,
  atMost,
  type Estimate,
  largerOf,
  mapEstimate,
  RowUncertainty,
  spreadOf,
  sumOfEstimates,
  times,
  widened,
} from "./estimate.ts";
import { type Modelled, Population, type Sample, type Scope } from "./population.ts";
import { earliestRerouteMsOf } from "./replication-limits.ts";
import type { SampledRun } from "./sampled-run.ts";

/** A period of saturation, and whether a run has it: 1 or 0. */
interface Found {
  readonly row: Saturation;
  readonly isSaturated: Estimate;
}

interface EstimatedSaturation {
  readonly rows: readonly Saturation[];
  /** These two include the backlogs that only some repetitions of the queue model have. */
  readonly count: Estimate;
  readonly lagGrowthMsPerSecond: Estimate;
}

/** The growth of a backlog, and what its link carried meanwhile. */
export interface Rise extends Interval {
  readonly source: string;
  readonly bytes: number;
  /** A smaller growth would be no saturation. */
  readonly bytesMin: number;
  readonly capacityBytes: number;
}

type LinkEnds = Readonly<Record<"from" | "to", string>>;

interface Traffic {
  readonly bytes: Estimate;
  readonly busyMs: Estimate;
}

/** The most that one strong read adds to a link between voters: a heartbeat or its response. */
const READ_INDEX_BYTES = 60;
/**
 * A counter is extrapolated in proportion to the entries plus the elapsed time, at this many ms per entry. With the first value time
 * dominates, which suits
 * heartbeats and a full link. With the second the entries dominate, which suits replication.
 */
const MS_PER_ENTRY_CHOICES = [0.001, 1_000];

/** The total of some counters, by the choice that fits it better and so gives the narrower range. */
function totalOf(run: SampledRun, scope: Scope, names: readonly CounterName[], modelled?: Modelled<Sample>): Estimate {
  const totalWith = (entryMs: number): Estimate => {
    const population = new Population(scope, {
      trafficOf: (block) => lengthMsOf(block) / entryMs + block.counters.get("entries"),
      trafficIn: (skipped) => lengthMsOf(skipped) / entryMs + run.curves.totalIn("entries", skipped),
      samplesOf: ({ counters }) => [{ ...around(sumOf(names, (name) => Math.max(0, counters.get(name)))), weight: 1 }],
      ...(modelled && { modelled }),
      assignments: run.counterAssignments.getOrInsertComputed(entryMs, () => new Map()),
    });
    const total = population.total(({ value }) => value);
    return widened(total, 0, population.unsampled > 0 ? Infinity : 0);
  };
  return MS_PER_ENTRY_CHOICES.map(totalWith).reduce((a, b) => (b.high - b.value < a.high - a.value ? b : a));
}

/** @param useIn what a step adds to a counter, if the queue is in use for this share of its time */
function modelledUseOf<Step extends QueueStep<QueueLoad>>(
  steps: readonly Step[],
  useIn: (step: Step, busyShare: number) => number,
): Modelled<Sample> {
  const repetitionsIn = (intervals: readonly Interval[]): readonly (readonly Sample[])[] => {
    const inside = intervals.flatMap((interval) => startingIn(steps, interval));
    return (inside.length === 0 ? [] : REPETITIONS).map((i) => [
      { ...around(sumOf(inside, (step) => useIn(step, numberAt(step.busyShares, i)))), weight: 1 },
    ]);
  };
  return { intervals: unionOf(steps), repetitionsIn };
}

/** Precondition: a link limits the step. */
function linkOf({ load }: LinkStep): NonNullable<ReplicaBacklog["limitedBy"]> {
  return mustExist(load.state.limitedBy ?? undefined, "a limiting link");
}

function durationMsOf({ intervals }: Scope): number {
  return Math.max(1, sumOf(intervals, lengthMsOf));
}

/** The time from which chance decides the traffic of any of these datacenters; Infinity if it never does. */
function reroutedAtMsOf({ record, limits }: SampledRun, datacenters: readonly string[]): number {
  const own = record.replicas.filter(({ datacenter }) => datacenters.includes(datacenter));
  return Math.min(...own.flatMap(({ region }) => limits.timesOf(`${region} traffic`, "slower")).map((it) => it.fromMs));
}

/** Only the part of a total before the rerouting is the same in every run. */
function boundedFrom(reroutedAtMs: number, scope: Scope, totalIn: (scope: Scope) => Estimate): Estimate {
  if (scope.intervals.every(({ toMs }) => toMs <= reroutedAtMs)) {
    return totalIn(scope);
  }
  const intervals = intersectionOf(scope.intervals, [{ fromMs: 0, toMs: reroutedAtMs }]);
  return { value: totalIn(scope).value, low: totalIn({ ...scope, intervals }).low, high: Infinity };
}

export function estimateLink(run: SampledRun, scope: Scope, { from, to }: LinkEnds): LinkTraffic {
  return rowOf({ from, to }, scope, trafficOf(run, scope, [from], to, reroutedAtMsOf(run, [from, to])));
}

/**
 * The traffic between each two regions. The log crosses once, whichever datacenters send and receive it, so its total has a range even
 * where a rerouting leaves only bounds for single links. Empty if nothing was rerouted: the links' ranges then add up.
 */
export function estimateRegionLinks(run: SampledRun, scope: Scope): readonly LinkTraffic[] {
  const regions = [...Map.groupBy(run.record.replicas, ({ region }): string => region)].map(([region, own]) => ({
    region,
    datacenters: own.map(({ datacenter }) => datacenter),
    hasLed: run.load.backlogs.replicas.some((it) => it.record.region === region && it.hasLed),
    reroutedAtMs: run.limits.firstMetAtMs(`${region} traffic`, (limit) => limit === "rerouting"),
    // Resends and stalled replicas change how much is sent, and a fallback changes the regions that it passes.
    limitedAtMs: run.limits.firstMetAtMs(
      `${region} traffic`,
      (limit) => limit !== "rerouting" || hasUsedFallback(run, region),
    ),
  }));
  if (regions.every(({ reroutedAtMs }) => reroutedAtMs === Infinity)) {
    return [];
  }
  return regions.flatMap((from) =>
    regions
      .filter((to) => to !== from)
      .map((to) => {
        // Any other direction carries acknowledgements, whose number depends on how many learners report to how many voters.
        const carriesLog = from.hasLed && !to.hasLed;
        const reroutedAtMs = carriesLog ? Infinity : Math.min(from.reroutedAtMs, to.reroutedAtMs);
        const limitedAtMs = Math.min(from.limitedAtMs, to.limitedAtMs, reroutedAtMs);
        const byReceiver = to.datacenters.map((it) => trafficOf(run, scope, from.datacenters, it, limitedAtMs));
        return rowOf({ from: from.region, to: to.region }, scope, {
          bytes: sumOfEstimates(byReceiver.map(({ bytes }) => bytes)),
          busyMs: byReceiver.map(({ busyMs }) => busyMs).reduce(largerOf),
        });
      }),
  );
}

/** Whether a replica of the region has pulled the log from a third region, which never was the primary one. */
function hasUsedFallback({ load }: SampledRun, region: string): boolean {
  const { replicas } = load.backlogs;
  const usual = new Set([region, ...replicas.flatMap(({ hasLed, record }) => (hasLed ? record.region : []))]);
  return replicas.some(
    ({ record, sources }) => record.region === region && [...sources].some((it) => !usual.has(it.record.region)),
  );
}

/**
 * What some datacenters of one region send to a datacenter.
 * @param limitedAtMs from this time on the traffic is unknown; Infinity gives the traffic with the routes of this run
 */
function trafficOf(
  run: SampledRun,
  scope: Scope,
  senders: readonly string[],
  to: string,
  limitedAtMs: number,
): Traffic {
  const isVoter = (datacenter: string): boolean =>
    run.load.backlogs.replicas.every((it) => it.datacenter !== datacenter || it.status?.role !== "learner");
  const areVoters = isVoter(to) && senders.some(isVoter);
  const streams = new Set(
    run.load.demand.activities.flatMap((it) => (areVoters && it.kind === "strongRead" ? it.stream : [])),
  );
  const unconfirmed = sumOf(
    [...streams],
    (it) => totalOf(run, scope, [`due ${it}`]).value - totalOf(run, scope, [`simulated ${it}`]).value,
  );
  const receiver = run.record.replicas.findIndex(({ datacenter }) => datacenter === to);
  const steps = run.curves
    .stepsIn(receiver, { fromMs: 0, toMs: run.endMs })
    .filter(
      ({ load: { isSteady, state } }) =>
        isSteady && state.limitedBy?.target === to && senders.includes(state.limitedBy.source),
    );
  // The log's capacity is what headers and other traffic leave of the link. Other traffic continues while no entries wait.
  const busyMsIn = (step: LinkStep, busyShare: number): number =>
    lengthMsOf(step) * (busyShare + (1 - busyShare) * linkOf(step).otherShare);
  const bytesIn = (step: LinkStep, busyShare: number): number => busyMsIn(step, busyShare) * linkOf(step).bytesPerMs;
  const estimate = (counters: readonly CounterName[], useIn: typeof bytesIn): Estimate =>
    boundedFrom(limitedAtMs, scope, (it) => totalOf(run, it, counters, modelledUseOf(steps, useIn)));
  const sampled = estimate(
    senders.map((from) => `bytes ${from} ${to}` as const),
    bytesIn,
  );
  const bytes = widened(sampled, 0, READ_INDEX_BYTES * unconfirmed);
  // The senders share one link, and each reports the busy time of all.
  const busyMs = senders.map((from) => estimate([`busyMs ${from} ${to}`], busyMsIn)).reduce(largerOf);
  return { bytes, busyMs: { ...busyMs, high: busyMs.high * (bytes.high / sampled.high || 1) } };
}

function rowOf(ends: LinkEnds, scope: Scope, { bytes, busyMs }: Traffic): LinkTraffic {
  const uncertainty = new RowUncertainty();
  return {
    ...ends,
    bytes: uncertainty.count("bytes", bytes),
    bytesPerSecond: uncertainty.count("bytesPerSecond", times(bytes, 1e3 / durationMsOf(scope))),
    utilizationPercent: uncertainty.utilization(times(busyMs, 100 / durationMsOf(scope))),
    uncertainty: uncertainty.ranges,
  };
}

export function estimateMachine(run: SampledRun, scope: Scope, { datacenter, resource }: MachineRow): MachineRow {
  const uncertainty = new RowUncertainty();
  const { steps = [] } =
    run.requestQueues.find((it) => it.resource.place === datacenter && it.resource.kind === resource) ?? {};
  const modelled = modelledUseOf(steps, (step, busyShare) => busyShare * lengthMsOf(step));
  const busyMs = boundedFrom(reroutedAtMsOf(run, [datacenter]), scope, (it) =>
    totalOf(run, it, [`${resource} ${datacenter}`], modelled),
  );
  const percent = times(busyMs, 100 / durationMsOf(scope));
  return {
    datacenter,
    resource,
    utilizationPercent: uncertainty.utilization(percent),
    uncertainty: uncertainty.ranges,
  };
}

/** By the rules of a run that is not sampled. */
export function estimateSaturation(run: SampledRun, links: readonly LinkLog[]): EstimatedSaturation {
  const recorded = run.plan.phases.filter((phase) => phase.recorded);
  const regionOf = (name: string): string | undefined =>
    run.record.replicas.find((it) => it.datacenter === name)?.region;
  const sources = [...Map.groupBy(run.record.replicas, ({ region }) => region).values()].map((all) =>
    all.map((it) => it.datacenter),
  );
  const found = [
    ...recorded.flatMap((phase) =>
      run.record.replicas.flatMap((_, replica) => sources.flatMap((from) => findRise(run, phase, replica, from) ?? [])),
    ),
    ...simulatedSaturation(run, links).map((row) => ({ row, isSaturated: { value: 1, low: 1, high: 1 } })),
  ];
  const byLink = [
    ...Map.groupBy(found, ({ row }) => `${row.phase} ${regionOf(row.from)} ${regionOf(row.to)}`).values(),
  ];
  const ofLinks = byLink.flatMap((group) => group.find(({ isSaturated }) => isSaturated.value > 0)?.row ?? []);
  const machines = machineSaturation(run);
  const ofMachines = machines.flatMap(({ row, isSaturated }) => (isSaturated.value > 0 ? row : []));
  const countAt = (end: keyof Estimate): number =>
    sumOf(machines, ({ isSaturated }) => isSaturated[end]) +
    byLink.filter((group) => group.some((it) => it.isSaturated[end] > 0)).length;
  // After a change of its source, a replica may fill a busy link for a moment, at any rate.
  const mayMove = run.load.backlogs.replicas.some((replica, index) =>
    run.curves
      .stepsIn(index, { fromMs: earliestRerouteMsOf(replica, run.faults), toMs: run.endMs })
      .some(({ load }) => load.isSteady && load.state.limitedBy !== null && isBusy(load)),
  );
  // Where the lag of shipping is only a bound, its link may have been full too.
  const mayHaveMore =
    mayMove || run.record.replicas.some(({ region }) => run.limits.timesOf(`${region} shipLagMs`, "slower").length > 0);
  return {
    rows: [...ofLinks.toSorted((a, b) => b.lagGrowthMsPerSecond - a.lagGrowthMsPerSecond), ...ofMachines],
    count: { value: countAt("value"), low: countAt("low"), high: countAt("high") + (mayHaveMore ? 1 : 0) },
    lagGrowthMsPerSecond: found
      .map(({ row, isSaturated }) => {
        const growth = rangeOf(row, "lagGrowthMsPerSecond", row.lagGrowthMsPerSecond);
        return { ...growth, value: isSaturated.value * growth.value };
      })
      .reduce(largerOf, { value: 0, low: 0, high: mayHaveMore ? 1_000 : 0 }),
  };
}

/** The largest growth of a replica's backlog while its link from one of the sources was full. */
function findRise(run: SampledRun, phase: PlacedPhase, replica: number, sources: readonly string[]): Found | null {
  const { datacenter: to, region } = mustExist(run.record.replicas[replica], "a replica");
  const steps = run
    .scopeOf([phase])
    .intervals.flatMap((interval) => run.curves.stepsIn(replica, interval))
    .filter(({ load }) => load.state.limitedBy?.target === to && sources.includes(load.state.limitedBy.source));
  const rises = REPETITIONS.map((repetition) => largestRiseOf(steps, repetition));
  const isSaturated = mapEstimate(
    spreadOf(rises.map((rise) => (rise === null ? 0 : rise.bytes / rise.bytesMin))),
    (it) => Number(it > 1),
  );
  const found = rises.filter((rise) => rise !== null).sort((a, b) => a.bytes - b.bytes);
  const median = found[found.length >> 1];
  if (median === undefined) {
    return null;
  }
  const { fromMs, toMs, source } = median;
  const scope = { ...run.scopeOf([]), intervals: [{ fromMs, toMs }] };
  const { bytes: _bytes, ...link } = rowOf({ from: source, to }, scope, trafficOf(run, scope, [source], to, Infinity));
  const growth = spreadOf(found.map((it) => (1e3 * it.bytes) / (it.bytes + it.capacityBytes)));

  const uncertainty = new RowUncertainty();
  const isLimited = (["lag", "rpoExposure", "traffic"] as const).some(
    (it) => overlapping(run.limits.timesOf(`${region} ${it}`, "slower"), median).length > 0,
  );
  // A run in which the link does not saturate reports no growth.
  const range = widened(growth, isLimited || isSaturated.low === 0 ? growth.low : 0, isLimited ? Infinity : 0);
  const lagGrowthMsPerSecond = uncertainty.number("lagGrowthMsPerSecond", atMost(range, 1e3));
  const { bytes: _range, ...ofLink } = link.uncertainty ?? {};
  const period = { phase: phase.name, fromMs: Math.round(fromMs), toMs: Math.round(toMs) };
  return {
    row: { ...link, ...period, lagGrowthMsPerSecond, uncertainty: { ...ofLink, ...uncertainty.ranges } },
    isSaturated,
  };
}

/** The largest growth of the backlog in one repetition; null if it is within the fluctuation of a stable queue. */
export function largestRiseOf(steps: readonly LinkStep[], repetition: number): Rise | null {
  let lowest: { readonly step: LinkStep; readonly bytes: number } | null = null;
  let largest: Rise | null = null;
  let limitedAtMs = -Infinity;
  // The mean size of an entry over all steps, since a single step may have no entry.
  const entryBytes = sumOf(steps, ({ load }) => load.work) / sumOf(steps, ({ load }) => load.entries) || 0;
  for (const step of steps) {
    const { fromMs, toMs } = step;
    const { source } = linkOf(step);
    const troughBytes = numberAt(step.troughs, repetition);
    if (
      lowest === null ||
      step.load.isRestart ||
      troughBytes <= lowest.bytes ||
      fromMs - limitedAtMs > SATURATION.pauseMsMax
    ) {
      lowest = { step, bytes: troughBytes };
    }
    limitedAtMs = toMs;
    // Within one step, the peak may come before the trough, as while a backlog drains.
    const fromBytes = lowest.step === step ? numberAt(step.backlogs, repetition) : lowest.bytes;
    const bytes = numberAt(step.peaks, repetition) - fromBytes;
    const durationMs = toMs - lowest.step.fromMs;
    const bytesPerMs = linkOf(step).bytesPerMs;
    const entriesMin = durationMs >= SATURATION.longMs ? SATURATION.longRiseEntriesMin : SATURATION.riseEntriesMin;
    const bytesMin = Math.max(SATURATION.riseMsMin * bytesPerMs, entriesMin * entryBytes);
    if (bytes > Math.max(bytesMin, largest?.bytes ?? 0)) {
      largest = { fromMs: lowest.step.fromMs, toMs, source, bytes, bytesMin, capacityBytes: durationMs * bytesPerMs };
    }
  }
  return largest;
}

/** What the simulated time shows by itself: short overloads, and those of client traffic. */
function simulatedSaturation(run: SampledRun, links: readonly LinkLog[]): readonly Saturation[] {
  const { record, curves } = run;
  const phases = run.plan.phases.map((phase) => ({
    ...phase,
    fromMs: run.clockMsOf(phase.fromMs) - record.originAtMs,
  }));
  return findSaturation(record, links, phases).flatMap((row) => {
    const [fromMs = 0, toMs = 0] = [row.fromMs, row.toMs].map((ms = 0) => run.scenarioMsOf(record.originAtMs + ms));
    const replica = record.replicas.findIndex(({ datacenter }) => datacenter === row.to);
    // The model did not follow this backlog from its start, so the growth of lag is unknown. It is at most 1,000 ms per second, if the
    // replica receives nothing.
    const uncertainty = { lagGrowthMsPerSecond: [0, 1_000] } as const;
    return curves.isCalculatedIn(replica, { fromMs, toMs: fromMs }) ? [] : { ...row, fromMs, toMs, uncertainty };
  });
}

/** The longest period in which each CPU and disk was full. */
function machineSaturation({ record, load, plan, requestQueues }: SampledRun): readonly Found[] {
  const phaseAt = (atMs: number): PlacedPhase | undefined => plan.phases.findLast(({ fromMs }) => fromMs <= atMs);
  return record.replicas.flatMap(({ datacenter }) =>
    MACHINE_RESOURCES.flatMap((resource) => {
      const { steps = [] } =
        requestQueues.find((it) => it.resource.place === datacenter && it.resource.kind === resource) ?? {};
      const fullBlocks = load.blocks.filter(
        ({ fromMs, counters }) => counters.get(`${resource}Full ${datacenter}`) > 0 && findPosition(steps, fromMs) < 0,
      );
      const periods = REPETITIONS.map((i) => {
        const full = [...fullBlocks, ...steps.filter(({ troughs }) => numberAt(troughs, i) > 0)];
        return unionOf(full.filter(({ fromMs }) => phaseAt(fromMs)?.recorded))
          .filter((it) => lengthMsOf(it) >= MACHINE_SATURATION.durationMsMin)
          .sort((a, b) => lengthMsOf(b) - lengthMsOf(a))[0];
      });
      const found = periods.filter((it) => it !== undefined).sort((a, b) => lengthMsOf(a) - lengthMsOf(b));
      const median = found[found.length >> 1];
      if (median === undefined) {
        return [];
      }
      const fromMs = Math.round(median.fromMs);
      const toMs = Math.round(median.toMs);
      return {
        row: machineSaturationOf(datacenter, resource, { fromMs, toMs, phase: phaseAt(toMs - 1)?.name ?? "" }),
        isSaturated: mapEstimate(spreadOf(periods.map((it) => Number(it !== undefined))), Math.sign),
      };
    }),
  );
}
