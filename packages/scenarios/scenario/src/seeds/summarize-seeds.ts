// Summarizes one scenario over many seeds: each metric's range, the failed seeds, and the worst one. Virtual time only:
// there a seed determines the run, so the worst one can be replayed.
import { sumOf } from "@kvorum/base";
import { medianOf } from "@kvorum/measurements";
import {
  combine,
  findResult,
  formatOf,
  functionRowsOf,
  groupExceptions,
  isReportOk,
  outcomeOf,
  type Report,
  type Result,
  regionSummaryOf,
  runVerdictOf,
  type Uncertainty,
  type Verdict,
  withMargin,
  worstVerdict,
} from "@kvorum/report";

/** A metric's minimum, median and maximum over all seeds. */
export interface SeedRange {
  /** Empty for a metric of the whole run. */
  readonly region: string;
  /** Such as replicationLagMs.p99, or outages.rtoMs. */
  readonly figure: string;
  readonly min: number;
  readonly median: number;
  readonly max: number;
  /** The seed of the maximum. */
  readonly maxSeed: number;
  /** The ranges of `min`, `median` and `max`; absent if the metric is exact under every seed. */
  readonly uncertainty?: Uncertainty;
}

export interface FailedSeed {
  readonly seed: number;
  readonly checks: readonly { readonly name: string; readonly detail: string }[];
}

export interface SeedSummary {
  readonly scenario: string;
  readonly ok: boolean;
  /** The worst of any seed. */
  readonly verdict: Verdict;
  readonly runs: number;
  readonly failed: readonly FailedSeed[];
  /** The seeds with inconclusive checks. */
  readonly inconclusive: readonly FailedSeed[];
  /** Why operations failed: one per function, kind of exception and line, with the text of its first seed. */
  readonly exceptions: readonly {
    readonly name: string;
    readonly place: string | null;
    readonly text: string;
    readonly seeds: readonly number[];
  }[];
  /** The seed with the most failed checks, then inconclusive ones, then lost writes, then failed functions; ties go to the highest p99 replication lag in any region. */
  readonly worstSeed: number;
  readonly figures: readonly SeedRange[];
  /** Metrics that never ended under these seeds, or are known only from below. Their ranges cover the other seeds. */
  readonly unbounded: readonly {
    readonly region: string;
    readonly figure: string;
    readonly seeds: readonly number[];
  }[];
}

const STATISTICS = {
  min: (values: number[]) => Math.min(...values),
  median: (values: number[]) => medianOf(values) ?? 0,
  max: (values: number[]) => Math.max(...values),
} as const;

/** Of the whole run; those that were not measured are left out. */
const RUN_METRICS = [
  "outages.count",
  "outages.rtoMs",
  "outages.detectMs",
  "outages.electMs",
  "certificate.commits",
  "certificate.oldestAgeMs",
  "certificate.spanMs",
] as const;

/** Precondition: at least one report, all of the same scenario. */
export function summarizeSeeds(reports: readonly Report[]): SeedSummary {
  const failed = reports.filter((report) => !isReportOk(report));
  const worst = reports.toSorted(
    (a, b) =>
      failuresOf(b) - failuresOf(a) ||
      inconclusiveOf(b).length - inconclusiveOf(a).length ||
      b.durability.lost - a.durability.lost ||
      failedFunctionsOf(b) - failedFunctionsOf(a) ||
      lagOf(b) - lagOf(a),
  )[0];
  // A count of outages says nothing about a scenario that never has one.
  const ofRun = RUN_METRICS.filter((name) => name !== "outages.count" || reports.some((it) => it.outages.length > 0));
  const results = reports.flatMap((report) =>
    [...regionSummaryOf(report), ...ofRun.flatMap((name) => findResult(report, name) ?? [])].map((result) => ({
      ...result,
      seed: report.seed,
    })),
  );
  const byMetric = [...Map.groupBy(results, ({ region, name }) => `${region} ${name}`).values()];
  return {
    scenario: worst?.scenario ?? "",
    ok: failed.length === 0,
    verdict: worstVerdict(reports.map(runVerdictOf)),
    runs: reports.length,
    failed: failed.map(({ seed, checks }) => ({
      seed,
      checks: checks.filter(({ ok }) => !ok).map(({ name, detail }) => ({ name, detail })),
    })),
    inconclusive: reports
      .map((report) => ({ seed: report.seed, checks: inconclusiveOf(report) }))
      .filter(({ checks }) => checks.length > 0),
    exceptions: exceptionsOf(reports),
    worstSeed: worst?.seed ?? 0,
    figures: byMetric.flatMap((all) => seedRangeOf(all.filter(({ high }) => high < Infinity))),
    unbounded: byMetric
      .map((all) => all.filter(({ high }) => high === Infinity))
      .flatMap(([first, ...others]) =>
        first === undefined
          ? []
          : { region: first.region, figure: first.name, seeds: [first, ...others].map(({ seed }) => seed) },
      ),
  };
}

/** The minimum, median and maximum, each with its unit and range. */
export function formatSeedRange(range: SeedRange): readonly string[] {
  return (["min", "median", "max"] as const).map((it) => withMargin(range, it, range[it], formatOf(range.figure)));
}

/** One line per exception. */
export function seedExceptionLines({ exceptions }: SeedSummary): readonly string[] {
  return exceptions.map(({ name, place, text, seeds }) => {
    const which = seeds.length === 1 ? `seed ${seeds[0]}` : `${seeds.length} seeds, such as ${seeds[0]}`;
    return `${which}: ${name} failed${place === null ? "" : ` at ${place}`}: ${text}`;
  });
}

function exceptionsOf(reports: readonly Report[]): SeedSummary["exceptions"] {
  const all = reports.flatMap((report) =>
    functionRowsOf(report).flatMap(({ name, exceptions }) =>
      exceptions.map((it) => ({ ...it, name, seed: report.seed })),
    ),
  );
  return [...Map.groupBy(all, ({ name }) => name).values()]
    .flatMap((own) => groupExceptions(own))
    .map(({ total: { name, place, text, hasOtherTexts }, members }) => ({
      name,
      place,
      text: hasOtherTexts ? `${text} (and other messages)` : text,
      seeds: [...new Set(members.map(({ seed }) => seed))],
    }));
}

function failedFunctionsOf(report: Report): number {
  return sumOf(functionRowsOf(report), ({ failed }) => failed);
}

function failuresOf({ checks }: Report): number {
  return checks.filter(({ ok }) => !ok).length;
}

function inconclusiveOf({ checks }: Report): FailedSeed["checks"] {
  return checks
    .filter((check) => outcomeOf(check) === "inconclusive")
    .map(({ name, detail, notJudged }) => ({ name, detail: `${detail}; ${notJudged}` }));
}

function lagOf({ regions }: Report): number {
  return Math.max(0, ...regions.map(({ replicationLagMs }) => replicationLagMs?.p99 ?? 0));
}

/** Empty without a result. */
function seedRangeOf(results: readonly (Result & { readonly seed: number })[]): readonly SeedRange[] {
  const most = results.toSorted((a, b) => a.value - b.value).at(-1);
  const [min, median, max] = Object.values(STATISTICS).map((statistic) => combine(results, statistic));
  if (most === undefined || !min || !median || !max) {
    return [];
  }
  const uncertainty = {
    min: [min.low, min.high],
    median: [median.low, median.high],
    max: [max.low, max.high],
  } as const;
  return [
    {
      region: most.region,
      figure: most.name,
      min: min.value,
      median: median.value,
      max: max.value,
      maxSeed: most.seed,
      ...(results.some(({ low, high }) => low < high) && { uncertainty }),
    },
  ];
}
