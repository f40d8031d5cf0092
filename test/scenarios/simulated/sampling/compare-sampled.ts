// Compares a sampled run with the run of every operation, or with a calculation: its numbers, and the times of its episodes.

import type { Bounds } from "../../../../packages/scenarios/report/src/bounds.ts";
import {
  EXPOSURE_METRICS,
  OUTAGE_METRICS,
  PERCENTILES,
  RECOVERY_METRICS,
  REGION_COUNTS,
  RUN_METRICS,
} from "../../../../packages/scenarios/report/src/metrics.ts";
import { REGION_METRICS } from "../../../../packages/scenarios/report/src/region-metrics.ts";
import type { Report } from "../../../../packages/scenarios/report/src/report.ts";
import { exactly, rangeOf, total } from "../../../../packages/scenarios/report/src/uncertainty.ts";
import { expectationSchema } from "../../../../packages/scenarios/scenario/src/expectation/expectation-schema.ts";
import { findExpected } from "../../../../packages/scenarios/scenario/src/expectation/find-expected.ts";
import type { Calculated, Period } from "./calculate-queues.ts";

export interface ComparedValue {
  readonly text: string;
  /** The estimate is within 10% of the truth, or the truth is within its range. */
  readonly agrees: boolean;
  /** The truth is outside the range by more than FACTOR_MAX. */
  readonly isWrong: boolean;
  /** The range has no upper end, although the truth has. */
  readonly isBound: boolean;
  /** Half the range, as a share of the value. */
  readonly uncertainty: number;
}

const FACTOR_MAX = 1.5;
/** Smaller counts differ by more than that factor between any two runs. */
const COUNT_MIN = 20;
const COUNT =
  /count$|^workload|entries$|snapshots$|^durability|commits$|Unseen$|^(operations|staleReads)\.(?!.*(ercent|Ms))/;
/** Chance decides when a shorter episode happens: this share of the run, or this time if it is less. */
const EPISODE_MIN = { share: 0.1, durationMs: 300_000 };

/** Leaves out the numbers that are zero in both runs, which would agree trivially. */
export function compareWithWhole(sampled: Report, whole: Report): readonly ComparedValue[] {
  const estimates = otherNumbersOf(sampled);
  const periods = periodsOf(sampled);
  return [
    ...subjectsOf(whole).flatMap((subject) => {
      const [truth, found] = [find(subject, whole), find(subject, sampled)];
      // A metric without samples in one of the runs is compared by its count.
      return truth && found ? compared(nameOf(subject), truth, found) : [];
    }),
    ...[...otherNumbersOf(whole)].flatMap(([name, truth]) => compared(name, truth, estimates.get(name) ?? exactly(0))),
    ...Object.entries(periodsOf(whole)).flatMap(([name, truth]) =>
      comparedTimes(name, { truth, found: periods[name] ?? [] }, whole.durationMs),
    ),
  ];
}

export function compareWithCalculated(
  sampled: Report,
  { values, periodsAbove, timeoutAtMs }: Calculated,
): readonly ComparedValue[] {
  const [estimates, periods] = [otherNumbersOf(sampled), periodsOf(sampled)];
  return [
    ...values.flatMap(({ subject, value }) =>
      compared(nameOf(subject), exactly(value), find(subject, sampled) ?? exactly(0)),
    ),
    ...Object.entries(periodsAbove).flatMap(([of, all]) => {
      const knownMs = timeoutAtMs ?? sampled.durationMs;
      const known = total(all.map((it) => exactly(Math.max(0, Math.min(it.toMs, knownMs) - it.fromMs))));
      const timeMs = { ...known, high: known.high + sampled.durationMs - knownMs };
      const found = (periods[of] ?? []).filter(({ fromMs }) => fromMs < knownMs);
      return [
        ...compared(`timeAboveMs.${of}`, timeMs, estimates.get(`timeAboveMs.${of}`) ?? exactly(0)),
        ...comparedTimes(of, { truth: all, found }, sampled.durationMs),
      ];
    }),
  ];
}

function find(subject: object, report: Report): Bounds | undefined {
  return findExpected(expectationSchema.parse({ ...subject, atLeast: 0 }), report);
}

function nameOf({ metric, percentile, count, ...place }: Readonly<Record<string, string>>): string {
  return [[metric, percentile ?? count ?? []].flat().join("."), ...Object.values(place)].join(" ");
}

function compared(name: string, truth: Bounds, { value, low, high }: Bounds): readonly ComparedValue[] {
  const isWithin = (factor: number): boolean => low <= factor * truth.high && truth.low <= factor * high;
  const isSmallCount = COUNT.test(name.replace(/ .*/, "")) && Math.max(low, truth.low) < COUNT_MIN;
  const result = {
    text: `${name}: ${value} (${low} to ${high}) for ${truth.low}`,
    agrees: isWithin(1) || (0.9 * truth.low <= value && value <= 1.1 * truth.high),
    isWrong: !isWithin(FACTOR_MAX) && !isSmallCount,
    isBound: high === Infinity && truth.high < Infinity,
    uncertainty: low === high ? 0 : high === Infinity ? Infinity : (high - low) / 2 / value,
  };
  return value === 0 && truth.high === 0 ? [] : [result];
}

/**
 * A long reported episode is wrong if nothing happened then. It agrees if its ends are within 10% of the run of the true ones. A long true
 * episode that the report leaves out disagrees; whether the ranges cover it shows in the time above the threshold and in the peaks.
 */
function comparedTimes(
  name: string,
  { truth, found }: Record<"truth" | "found", readonly Period[]>,
  durationMs: number,
): readonly ComparedValue[] {
  const isLong = ({ fromMs, toMs }: Period): boolean =>
    toMs - fromMs >= Math.min(EPISODE_MIN.share * durationMs, EPISODE_MIN.durationMs);
  const omitted = truth
    .filter((it) => isLong(it) && !found.some(({ fromMs, toMs }) => it.fromMs < toMs && fromMs < it.toMs))
    .map(({ fromMs, toMs }) => ({
      text: `episode of ${name}: none for ${fromMs} to ${toMs}`,
      agrees: false,
      isWrong: false,
      isBound: false,
      uncertainty: 0,
    }));
  const reported = found.filter(isLong).map(({ fromMs, toMs }) => {
    const during = truth.filter((it) => it.fromMs < toMs && fromMs < it.toMs);
    const [firstMs, lastMs] = [Math.min(...during.map((it) => it.fromMs)), Math.max(...during.map((it) => it.toMs))];
    return {
      text: `episode of ${name}: ${fromMs} to ${toMs} for ${firstMs} to ${lastMs}`,
      agrees: Math.max(Math.abs(firstMs - fromMs), Math.abs(lastMs - toMs)) <= 0.1 * durationMs,
      isWrong: during.length === 0,
      isBound: false,
      uncertainty: 0,
    };
  });
  return [...reported, ...omitted];
}

function periodsOf({
  timesAbove = [],
  backlogs = [],
  outages,
  durationMs,
}: Report): Readonly<Record<string, readonly Period[]>> {
  return {
    ...Object.fromEntries(timesAbove.map(({ of, longestPeriods }) => [of, longestPeriods])),
    // An episode whose size the report calls unknown is no claim.
    backlog: backlogs
      .filter((it) => isKnown(rangeOf(it, "peakLagMs", it.peakLagMs)))
      .map(({ fromMs, toMs }) => ({ fromMs, toMs: toMs ?? durationMs })),
    outage: outages
      .filter((it) => isKnown(rangeOf(it, "rtoMs", it.rtoMs ?? Infinity)))
      .map(({ atMs, rtoMs }) => ({ fromMs: atMs, toMs: rtoMs === null ? durationMs : atMs + rtoMs })),
  };
}

function isKnown({ low, high }: Bounds): boolean {
  return low > 0 || high < Infinity;
}

/** All that an expectation can be about. */
function subjectsOf({
  regions,
  phases,
  links,
  workloads,
  faults,
}: Report): readonly Readonly<Record<string, string>>[] {
  const recorded = phases.filter((phase) => phase.recorded);
  const parts = [{}, ...(recorded.length > 1 ? recorded.map(({ name }) => ({ phase: name })) : [])];
  const named = (...tables: readonly object[]) =>
    tables.flatMap((table) => Object.keys(table)).map((metric) => ({ metric }));
  const ofRegion = [
    ...REGION_METRICS.flatMap(({ name }) =>
      [...PERCENTILES, "count"].map((percentile) => ({ metric: name, percentile })),
    ),
    ...named(REGION_COUNTS, EXPOSURE_METRICS),
  ];
  // The page shows the busiest links. After a fault, chance decides the leader and the sources, so only the sums by region compare.
  const busiest = links.toSorted((a, b) => (b.bytes ?? 0) - (a.bytes ?? 0)).slice(0, faults.length === 0 ? 8 : 0);
  return [
    ...named(RUN_METRICS, OUTAGE_METRICS),
    ...regions.flatMap(({ region, operations }) => [
      ...parts.flatMap((part) => ofRegion.map((it) => ({ ...it, region, ...part }))),
      ...named(RECOVERY_METRICS).map((it) => ({ ...it, region })),
      ...Object.keys(operations.errors).map((code) => ({ metric: "operations.errors", region, code })),
      { metric: "visibleShare", region, after: "150ms" },
    ]),
    ...busiest.flatMap(({ from, to }) =>
      ["link.bytes", "link.bytesPerSecond", "link.utilizationPercent"].map((metric) => ({ metric, from, to })),
    ),
    ...workloads.flatMap(({ name, counts }) =>
      Object.keys(counts).map((count) => ({ metric: "workload", workload: name, count })),
    ),
  ];
}

/** The numbers of a report that no expectation can name. */
function otherNumbersOf(report: Report): ReadonlyMap<string, Bounds> {
  const { machines = [], quorumMs, failovers, regions, links } = report;
  return new Map<string, Bounds>([
    ...(report.timesAbove ?? []).map((it) => [`timeAboveMs.${it.of}`, rangeOf(it, "timeMs", it.timeMs)] as const),
    ...regions.flatMap(({ region }) => {
      const isHere = (datacenter: string): boolean => datacenter.startsWith(region);
      const percentOf = (resource: string): Bounds =>
        total(
          machines.map((it) =>
            isHere(it.datacenter) && it.resource === resource
              ? rangeOf(it, "utilizationPercent", it.utilizationPercent)
              : null,
          ),
        );
      return [
        [
          `link.bytes to ${region}`,
          total(links.map((it) => (isHere(it.to) ? rangeOf(it, "bytes", it.bytes ?? 0) : null))),
        ] as const,
        ...["cpu", "disk"].map(
          (resource) => [`${resource}.utilizationPercent ${region}`, percentOf(resource)] as const,
        ),
      ];
    }),
    ...(["count", "min", "p90", "p999", "max"] as const).map(
      (it) => [`quorumMs.${it}`, rangeOf(report, `quorumMs.${it}`, quorumMs[it])] as const,
    ),
    ...(["entries", "bytes"] as const).map(
      (it) =>
        [
          `certificate.${it}`,
          rangeOf(failovers[0] ?? {}, `certificate.${it}`, failovers[0]?.certificate?.[it] ?? 0),
        ] as const,
    ),
    ...regions.map(
      (it) =>
        [
          `staleReads.versionsMissedMax ${it.region}`,
          rangeOf(it, "staleReads.versionsMissedMax", it.staleReads.versionsMissedMax),
        ] as const,
    ),
  ]);
}
