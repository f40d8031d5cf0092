// The use of links, CPUs and disks at full size, and the periods in which one of them was saturated.
import { sumOf } from "@kvorum/base";
import { MACHINE_SATURATION, SATURATION } from "../limits.ts";
import { findSaturation } from "../measurements/find-saturation.ts";
import type { LinkLog } from "../measurements/link-traffic.ts";
import { machineSaturationOf } from "../measurements/machine-usage.ts";
import type { LinkTraffic, MachineRow, Saturation } from "../report/report.ts";
import { type CounterName, type Interval, type LogPoint, lengthMsOf } from "../sampling/sample.ts";
import type { PlacedPhase } from "../schema/run-plan.ts";
import { stateOf } from "./backlog-curves.ts";
import { around, atMost, type Estimate, RowUncertainty, times, widened } from "./estimate.ts";
import { Population, type Scope } from "./population.ts";
import type { SampledRun } from "./sampled-run.ts";

/** The most that one strong read adds to a link between voters: a heartbeat or its response. */
const READ_INDEX_BYTES = 60;
/** The time that counts as much as one entry: for traffic that follows the time, and for traffic that follows the writes. */
const TIMES_PER_ENTRY_MS = [0.001, 1_000];

/** A full link and heartbeats follow the time, and other traffic follows the writes. The closer fit gives the narrower range. */
function totalOf(run: SampledRun, scope: Scope, name: CounterName): Estimate {
  const totalWith = (entryMs: number): Estimate =>
    new Population(scope, {
      trafficOf: (block) => lengthMsOf(block) / entryMs + block.counters.get("entries"),
      trafficIn: (skipped) => lengthMsOf(skipped) / entryMs + run.curves.totalIn("entries", skipped),
      samplesOf: ({ counters }) => [{ ...around(Math.max(0, counters.get(name))), weight: 1 }],
    }).total(({ value }) => value);
  return TIMES_PER_ENTRY_MS.map(totalWith).reduce((a, b) => (b.high - b.value < a.high - a.value ? b : a));
}

function durationMsOf({ intervals }: Scope): number {
  return Math.max(1, sumOf(intervals, lengthMsOf));
}

export function estimateLink(run: SampledRun, scope: Scope, { from, to }: Record<"from" | "to", string>): LinkTraffic {
  const uncertainty = new RowUncertainty();
  const areVoters = run.load.backlogs.replicas.every(
    (it) => ![from, to].includes(it.datacenter) || it.status?.role !== "learner",
  );
  const streams = new Set(
    run.load.demand.activities.flatMap((it) => (areVoters && it.kind === "strongRead" ? it.stream : [])),
  );
  const unconfirmed = sumOf(
    [...streams],
    (it) => totalOf(run, scope, `due ${it}`).value - totalOf(run, scope, `simulated ${it}`).value,
  );
  const sampled = totalOf(run, scope, `bytes ${from} ${to}`);
  const bytes = widened(sampled, 0, READ_INDEX_BYTES * unconfirmed);
  const busyMs = totalOf(run, scope, `busyMs ${from} ${to}`);
  const utilization = times(
    { ...busyMs, high: busyMs.high * (bytes.high / sampled.high || 1) },
    100 / durationMsOf(scope),
  );
  return {
    from,
    to,
    bytes: uncertainty.count("bytes", bytes),
    bytesPerSecond: uncertainty.count("bytesPerSecond", times(bytes, 1e3 / durationMsOf(scope))),
    utilizationPercent: uncertainty.utilization(utilization),
    uncertainty: uncertainty.ranges,
  };
}

export function estimateMachine(run: SampledRun, scope: Scope, { datacenter, resource }: MachineRow): MachineRow {
  const uncertainty = new RowUncertainty();
  const percent = times(totalOf(run, scope, `${resource} ${datacenter}`), 100 / durationMsOf(scope));
  return {
    datacenter,
    resource,
    utilizationPercent: uncertainty.utilization(percent),
    uncertainty: uncertainty.ranges,
  };
}

/** By the rules of a run that is not sampled. `count` includes the backlogs whose growth is within its uncertainty of the threshold. */
export function estimateSaturation(
  run: SampledRun,
  links: readonly LinkLog[],
): { readonly rows: readonly Saturation[]; readonly count: Estimate } {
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
  const ofMachines = machineSaturation(run);
  const countAt = (end: keyof Estimate): number =>
    ofMachines.length + byLink.filter((group) => group.some((it) => it.isSaturated[end] > 0)).length;
  // After a fault, a replica may pull its backlog over another link for a while.
  const mayMove = ofLinks.length > 0 && run.faults.length > 0;
  return {
    rows: [...ofLinks.toSorted((a, b) => b.lagGrowthMsPerSecond - a.lagGrowthMsPerSecond), ...ofMachines],
    count: { value: countAt("value"), low: countAt("low"), high: countAt("high") + (mayMove ? 1 : 0) },
  };
}

/** The largest growth of a replica's backlog while its link from one of the sources was full. */
function findRise(
  run: SampledRun,
  phase: PlacedPhase,
  replica: number,
  sources: readonly string[],
): { readonly row: Saturation; readonly isSaturated: Estimate } | null {
  const bytesAt = (point: LogPoint): number => stateOf(point, replica).bytes;
  const points = run.curves.points.filter(
    ({ atMs }) => phase.fromMs <= atMs && atMs <= Math.min(run.endMs, phase.fromMs + phase.durationMs),
  );
  let [lowest] = points;
  let fullAtMs = phase.fromMs;
  let rise: { readonly from: LogPoint; readonly to: LogPoint; readonly bytes: number } | null = null;
  for (const point of points) {
    const { limitedBy, needsSnapshot } = stateOf(point, replica);
    const isFull = sources.includes(limitedBy ?? "");
    fullAtMs = isFull && !needsSnapshot ? point.atMs : fullAtMs;
    if (
      lowest === undefined ||
      needsSnapshot ||
      point.atMs - fullAtMs > SATURATION.pauseMsMax ||
      bytesAt(point) <= bytesAt(lowest)
    ) {
      lowest = point;
    } else if (isFull && bytesAt(point) - bytesAt(lowest) > (rise?.bytes ?? 0)) {
      rise = { from: lowest, to: point, bytes: bytesAt(point) - bytesAt(lowest) };
    }
  }
  const interval = { fromMs: rise?.from.atMs ?? 0, toMs: rise?.to.atMs ?? 0 };
  if (rise === null || !run.curves.isCalculatedIn(replica, interval)) {
    return null;
  }
  const { limitedBy, errorBytes, bytesPerMs } = stateOf(rise.to, replica);
  const writtenBytes = rise.to.bytes - rise.from.bytes;
  const bytes = around(rise.bytes, Math.sqrt(Math.abs(errorBytes ** 2 - stateOf(rise.from, replica).errorBytes ** 2)));
  const entriesMin =
    lengthMsOf(interval) >= SATURATION.longMs ? SATURATION.longRiseEntriesMin : SATURATION.riseEntriesMin;
  const bytesMin = Math.max(
    SATURATION.riseMsMin * bytesPerMs,
    (entriesMin * writtenBytes) / (rise.to.entries - rise.from.entries),
  );
  const ends = { from: limitedBy ?? "", to: run.record.replicas[replica]?.datacenter ?? "" };
  const { bytes: _bytes, ...link } = estimateLink(run, { ...run.scopeOf([]), intervals: [interval] }, ends);
  const uncertainty = new RowUncertainty();
  // After a fault, a sibling may share the link for a while, or a change of source may resend entries.
  const mayMoveBytes = run.faults.some(({ atMs }) => atMs < interval.toMs) ? rise.bytes / 2 : 0;
  const lagGrowthMsPerSecond = uncertainty.number(
    "lagGrowthMsPerSecond",
    atMost(times(widened(bytes, mayMoveBytes), 1e3 / writtenBytes), 1e3),
  );
  const { bytes: _range, ...ofLink } = link.uncertainty ?? {};
  return {
    row: {
      ...link,
      phase: phase.name,
      fromMs: Math.round(interval.fromMs),
      toMs: Math.round(interval.toMs),
      lagGrowthMsPerSecond,
      uncertainty: { ...ofLink, ...uncertainty.ranges },
    },
    isSaturated: {
      value: Number(bytes.value >= bytesMin),
      low: Number(bytes.low >= bytesMin),
      high: Number(bytes.high >= bytesMin),
    },
  };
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
    // The fluid model did not follow this backlog, so its growth at full size is unknown: from none, to a replica that stands still.
    const uncertainty = { lagGrowthMsPerSecond: [0, 1_000] } as const;
    return curves.isCalculatedIn(replica, { fromMs, toMs }) ? [] : { ...row, fromMs, toMs, uncertainty };
  });
}

/** The longest period of each CPU and disk. Skipped time is part of it if the window with the nearest load ended full. */
function machineSaturation({ record, load, plan }: SampledRun): readonly Saturation[] {
  const skipped = load.gaps
    .flatMap(({ parts }) => parts)
    .flatMap(({ fromMs, toMs, window }) => window.blocks.slice(-1).map(({ counters }) => ({ fromMs, toMs, counters })));
  const intervals = [...load.blocks, ...skipped].sort((a, b) => a.fromMs - b.fromMs);
  return record.replicas.flatMap(({ datacenter }) =>
    (["cpu", "disk"] as const).flatMap((resource) => {
      let sinceMs: number | null = null;
      let longest: (Interval & { readonly phase: string }) | null = null;
      for (const { fromMs, toMs, counters } of intervals) {
        const phase = plan.phases.findLast((it) => it.fromMs <= fromMs);
        sinceMs = phase?.recorded && counters.get(`${resource}Full ${datacenter}`) > 0 ? (sinceMs ?? fromMs) : null;
        if (
          sinceMs !== null &&
          toMs - sinceMs >= (longest === null ? MACHINE_SATURATION.durationMsMin : lengthMsOf(longest))
        ) {
          longest = { fromMs: sinceMs, toMs, phase: phase?.name ?? "" };
        }
      }
      return longest === null ? [] : machineSaturationOf(datacenter, resource, longest);
    }),
  );
}
