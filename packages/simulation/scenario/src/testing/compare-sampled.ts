// Compares a sampled run with the run of every operation: every number of the report, and expectations near each.

import { expectationSchema } from "../expectation/expectation-schema.ts";
import { findExpected } from "../expectation/find-expected.ts";
import { verifyExpectation } from "../expectation/verify-expectation.ts";
import type { Bounds } from "../report/bounds.ts";
import {
  EXPOSURE_METRICS,
  OUTAGE_METRICS,
  PERCENTILES,
  RECOVERY_METRICS,
  REGION_COUNTS,
  REGION_METRICS,
  RUN_METRICS,
} from "../report/metrics.ts";
import { outcomeOf, type Report } from "../report/report.ts";
import { exactly, rangeOf, total } from "../report/uncertainty.ts";
import { busyScenario } from "./busy-scenario.ts";
import { type RandomScenario, randomScenario } from "./random-scenario.ts";
import { runText } from "./run-text.ts";

export interface ComparedValue {
  /** Without regions and phases, such as `writeMs.p99`. */
  readonly metric: string;
  readonly text: string;
  /** Within 10% of the whole run's value, or that value is within the stated range. */
  readonly agrees: boolean;
  /** Half the stated range, as a share of the value. */
  readonly uncertainty: number;
  /** An expectation that the whole run misses by a factor of two passes in the sampled run. */
  readonly isWronglyPassed: boolean;
}

export function runBothWays(seed: number): Promise<readonly ComparedValue[]> {
  return compareScenario(randomScenario(seed), { seed, scale: 4 });
}

/** The same for a long scenario near a capacity. Its scale gives the smallest sample, which is 15% of the time. */
export function runBusyBothWays(seed: number): Promise<readonly ComparedValue[]> {
  return compareScenario(busyScenario(seed), { seed, scale: 20 });
}

async function compareScenario(
  { fields, topology }: Omit<RandomScenario, "situation">,
  { seed, scale }: Record<"seed" | "scale", number>,
): Promise<readonly ComparedValue[]> {
  const run = (at: number): Promise<Report> => runText(JSON.stringify({ ...fields, scale: at }), topology);
  return compareSampled(await run(scale), await run(1)).map((it) => ({ ...it, text: `seed ${seed}: ${it.text}` }));
}

/** Leaves out the numbers that are zero in both runs, which would agree trivially. */
export function compareSampled(sampled: Report, whole: Report): readonly ComparedValue[] {
  const estimates = otherNumbersOf(sampled);
  const others = [...otherNumbersOf(whole)].flatMap(([name, { value }]) =>
    compared(name, [value, value], estimates.get(name) ?? exactly(0), false),
  );
  const expectable = subjectsOf(whole).flatMap((subject) => {
    const expectationWith = (bound: object) => expectationSchema.parse({ ...subject, ...bound });
    const about = expectationWith({ atLeast: 0 });
    const [known, found] = [findExpected(about, whole), findExpected(about, sampled)];
    // A metric without samples in one of the runs is compared by its count.
    if (known === undefined || found === undefined) {
      return [];
    }
    const truth = [known.low, known.high] as const;
    const wrongBounds = [
      { below: Math.min(truth[0] / 2 - 1, 1e15) },
      ...(truth[1] === Infinity ? [] : [{ above: 2 * truth[1] + 1 }]),
    ];
    const context = { report: sampled, rttMs: () => 0, busy: null, scheduling: null };
    const isWronglyPassed = wrongBounds.some(
      (bound) => outcomeOf(verifyExpectation(expectationWith(bound), context)) === "holds",
    );
    const { metric, percentile, count, ...place } = subject;
    const name = [[metric, percentile ?? count ?? []].flat().join("."), ...Object.values(place)].join(" ");
    return compared(name, truth, found, isWronglyPassed);
  });
  return [...expectable, ...others];
}

function compared(
  name: string,
  [least, most]: readonly [number, number],
  { value, low, high }: Record<"value" | "low" | "high", number>,
  isWronglyPassed: boolean,
): readonly ComparedValue[] {
  const agrees = (low <= most && least <= high) || (0.9 * least <= value && value <= 1.1 * most);
  const uncertainty = low === high ? 0 : (high - low) / 2 / value;
  const text = `${name}: ${value} (${low} to ${high}) for ${least}`;
  return value === 0 && most === 0
    ? []
    : [{ metric: name.split(" ")[0] ?? "", text, agrees, uncertainty, isWronglyPassed }];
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
