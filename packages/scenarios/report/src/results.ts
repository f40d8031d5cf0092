// A report as one list of results, each with its range. Expectations filter the list, sweeps and seeds group it, comparisons join it,
// and tables and sentences show it, so none of them can take an estimate for an exact number.
import type { Distribution } from "@kvorum/measurements";
import type { Bounds } from "./bounds.ts";
import type { FunctionMetrics, FunctionRow } from "./function-schema.ts";
import type { MetricTable } from "./metric-row.ts";
import {
  CLUSTER_METRICS,
  EXPOSURE_METRICS,
  FUNCTION_COUNTS,
  LINK_METRICS,
  OPERATION_TOTALS,
  OUTAGE_METRICS,
  PERCENTILES,
  type Percentile,
  RECOVERY_METRICS,
  REGION_COUNTS,
  RUN_METRICS,
  regionOf,
} from "./metrics.ts";
import { distributionOf, REGION_METRICS, sampleCountOf } from "./region-metrics.ts";
import type { Caveat, RegionMetrics } from "./region-schema.ts";
import type { Measured, PhaseRow } from "./report.ts";
import { ROUTE_COUNTS } from "./route-metrics.ts";
import type { RouteMetrics } from "./route-schema.ts";
import { timeAboveSubject } from "./time-above.ts";
import { exactly, largest, rangeOf } from "./uncertainty.ts";

/** What a result covers. An empty field means all regions, phases or subjects. */
export interface ResultScope {
  readonly region: string;
  readonly phase: string;
  /** A fault's name, an error code, `FROM → TO` of a link, `WORKLOAD COUNT`, a function workload's name, a route, or a metric with its threshold. */
  readonly subject: string;
}

/** `low` equals `high` if it is exact. `high` is infinite if it never ended, is among failed operations, or is known only from below. */
export interface Result extends ResultScope, Bounds {
  /** Such as `writeMs.p99` or `catchUpMs`. */
  readonly name: string;
  /** Of a percentile. The count includes the failed operations. */
  readonly samples?: { readonly count: number; readonly failed: number; readonly caveats: readonly Caveat[] };
}

const WHOLE_RUN: ResultScope = { region: "", phase: "", subject: "" };

/** A report is immutable, and its readers look up hundreds of results. */
const RESULTS_BY_REPORT = new WeakMap<Measured, ReadonlyMap<string, Result>>();

/** Undefined if it was not measured. */
export function findResult(report: Measured, name: string, scope: Partial<ResultScope> = {}): Result | undefined {
  const results = RESULTS_BY_REPORT.getOrInsertComputed(
    report,
    () => new Map(resultsOf(report).map((it) => [keyOf(it.name, it), it])),
  );
  return results.get(keyOf(name, { ...WHOLE_RUN, ...scope }));
}

/** The rows of a script's function workloads, and then those of its queue handlers and cron jobs. */
export function functionRowsOf({ functions = [], jobs = [] }: Measured): readonly FunctionRow[] {
  return [...functions, ...jobs];
}

/** The results of each region that sweeps and seeds summarize. */
export function regionSummaryOf(report: Measured): readonly Result[] {
  const latencies = REGION_METRICS.flatMap(({ name, isDetail }) => (isDetail ? [] : [`${name}.p50`, `${name}.p99`]));
  // A summary identifies a result by its region and name alone.
  const ofFunctions = functionRowsOf(report).flatMap(({ name: subject, region }) =>
    ["functionMs.p50", "functionMs.p99", "function.failedPercent", "function.lost"]
      .flatMap((name) => findResult(report, name, { region, subject }) ?? [])
      .map((result) => ({ ...result, name: `${subject} ${result.name}` })),
  );
  return [
    ...ofFunctions,
    ...report.regions.flatMap(({ region }) =>
      [...latencies, "staleReads.percent", "catchUpMs"].flatMap((name) => findResult(report, name, { region }) ?? []),
    ),
  ];
}

/** The results of each route that sweeps summarize, by region and over all. Each is named like `GET /cart routeMs.p50`. */
export function routeSummaryOf(report: Measured): readonly Result[] {
  return [...Map.groupBy(report.routes ?? [], ({ name }) => name)].flatMap(([subject, rows]) =>
    ["", ...rows.map(({ region }) => region)].flatMap((region) =>
      ["routeMs.p50", "routeMs.p99", "route.failedPercent"]
        .flatMap((name) => findResult(report, name, { region, subject }) ?? [])
        .map((result) => ({ ...result, name: `${subject} ${result.name}` })),
    ),
  );
}

function keyOf(name: string, { region, phase, subject }: ResultScope): string {
  return [name, region, phase, subject].join("\n");
}

function resultsOf(report: Measured): readonly Result[] {
  const { regions, links, regionLinks, phases, outages, recoveries = [], workloads } = report;
  // A sample that may have missed an outage may have missed the longest.
  const mayLackOutages = rangeOf(report, "outages.count", outages.length).high === Infinity;
  const ofOutages = rowsOf(OUTAGE_METRICS, outages, {}).map((it) => (mayLackOutages ? { ...it, high: Infinity } : it));
  const ofRun = [...rowsOf(RUN_METRICS, report, {}), ...ofOutages];
  return [
    ...ofRun.map((result) =>
      result.low < result.high ? result : { ...result, ...rangeOf(report, result.name, result.value) },
    ),
    ...rowsOf(CLUSTER_METRICS, report, {}),
    ...rowsOf(RECOVERY_METRICS, recoveries, {}),
    ...[...Map.groupBy(outages, ({ fault }) => fault)].flatMap(([subject, own]) =>
      subject === null ? [] : outageResults(report, own, subject),
    ),
    ...[{ name: "", regions, links, regionLinks }, ...phases].flatMap((part) => [
      ...part.regions.flatMap((row) => regionResults(row, part.name)),
      ...rowsOf(OPERATION_TOTALS, part.regions, { phase: part.name }),
      ...linkResults(report, part, part.name),
    ]),
    ...[{ name: "", functions: functionRowsOf(report) }, ...phases].flatMap(({ name: phase, functions = [] }) => [
      ...functions.flatMap((row) => functionResults(row, phase)),
      ...[...Map.groupBy(functions, ({ name }) => name)].flatMap(([subject, rows]) =>
        rowsOf(FUNCTION_COUNTS, rows, { phase, subject }),
      ),
    ]),
    ...[{ name: "", routes: report.routes }, ...phases].flatMap(({ name, routes = [] }) => routeResults(routes, name)),
    ...backlogResults(report),
    ...(report.timesAbove ?? []).map((row) => ({
      name: "timeAboveMs",
      region: row.region,
      phase: row.phase ?? "",
      subject: timeAboveSubject(row),
      ...rangeOf(row, "timeMs", row.timeMs),
    })),
    ...workloads.flatMap((row) =>
      Object.entries(row.counts).map(([count, value]) => ({
        name: "workload",
        ...WHOLE_RUN,
        subject: `${row.name} ${count}`,
        ...rangeOf(row, `counts.${count}`, value),
      })),
    ),
  ];
}

function rowsOf<Source>(table: MetricTable<Source>, source: Source, scope: Partial<ResultScope>): readonly Result[] {
  return Object.entries(table).flatMap(([name, { read }]) => {
    const bounds = read(source);
    return bounds === null ? [] : { name, ...WHOLE_RUN, ...scope, ...bounds };
  });
}

/** The outages that a sample missed may be those of any fault. */
function outageResults(report: Measured, own: Measured["outages"], subject: string): readonly Result[] {
  const all = rangeOf(report, "outages.count", report.outages.length);
  return rowsOf(OUTAGE_METRICS, own, { subject }).map((result) =>
    result.name === "outages.count" ? { ...result, high: result.high + all.high - all.value } : result,
  );
}

/** The reports of earlier releases have no p95. */
function percentilesOf(distribution: Distribution): readonly (readonly [Percentile, number])[] {
  return PERCENTILES.flatMap((it) => (distribution[it] === undefined ? [] : [[it, distribution[it]] as const]));
}

function regionResults(row: RegionMetrics, phase: string): readonly Result[] {
  const resultOf = (name: string, value: number, path = name): Result => ({
    name,
    region: row.region,
    phase,
    subject: "",
    ...rangeOf(row, path, value),
  });
  const distributions = REGION_METRICS.flatMap(({ name }) => {
    const distribution = distributionOf(row, name);
    if (distribution === null) {
      return [];
    }
    const counts = { count: sampleCountOf(row, name), failed: row.operations.failedByMetric?.[name] ?? 0 };
    const percentiles = (counts.count === 0 ? [] : percentilesOf(distribution)).map(([it, value]) => ({
      ...resultOf(`${name}.${it}`, value),
      samples: { ...counts, caveats: row.caveats?.[`${name}.${it}`] ?? [] },
    }));
    return [resultOf(`${name}.count`, distribution.count), ...percentiles];
  });
  const counts = Object.entries(REGION_COUNTS).flatMap(([name, { read }]) => {
    const value = read(row);
    return value === null ? [] : resultOf(name, value);
  });
  const errors = Object.entries(row.operations.errors).map(([code, count]) => ({
    ...resultOf("operations.errors", count, `operations.errors.${code}`),
    subject: code,
  }));
  return [...distributions, ...counts, ...errors];
}

function functionResults(row: FunctionMetrics, phase: string): readonly Result[] {
  const scope = { region: row.region, phase, subject: row.name };
  return [
    { name: "functionMs.count", ...scope, ...exactly(row.functionMs.count) },
    ...percentileResults("functionMs", row, scope),
    ...rowsOf(FUNCTION_COUNTS, [row], scope),
  ];
}

/** Over all regions, a percentile is that of the slowest. */
function routeResults(routes: readonly RouteMetrics[], phase: string): readonly Result[] {
  return [...Map.groupBy(routes, ({ name }) => name)].flatMap(([subject, rows]) => {
    const percentiles = rows.flatMap((row) =>
      percentileResults("routeMs", row, { region: row.region, phase, subject }),
    );
    const slowest = [...Map.groupBy(percentiles, ({ name }) => name).values()].map((same) => ({
      ...same.reduce((a, b) => (b.high > a.high ? b : a)),
      ...largest(same),
      region: "",
    }));
    return [
      ...percentiles,
      ...slowest,
      ...rows.flatMap((row) => rowsOf(ROUTE_COUNTS, [row], { region: row.region, phase, subject })),
      ...rowsOf(ROUTE_COUNTS, rows, { phase, subject }),
    ];
  });
}

function percentileResults<Metric extends "functionMs" | "routeMs">(
  metric: Metric,
  row: Pick<FunctionMetrics, "failed" | "caveats" | "unmeasured"> & Readonly<Record<NoInfer<Metric>, Distribution>>,
  scope: ResultScope,
): readonly Result[] {
  const { failed } = row;
  const count = row[metric].count + failed;
  return (count === 0 ? [] : percentilesOf(row[metric])).map(([it, value]) => {
    const name = `${metric}.${it}`;
    return {
      name,
      ...scope,
      ...rangeOf(row, name, value),
      samples: { count, failed, caveats: row.caveats[name] ?? [] },
    };
  });
}

/** A link counts for each way to name its ends: as datacenters, or as their regions. A total in `regionLinks` replaces the sum. */
function linkResults(
  { topology }: Measured,
  { links = [], regionLinks = [] }: Pick<Measured | PhaseRow, "links" | "regionLinks">,
  phase: string,
): readonly Result[] {
  const placesOf = (datacenter: string): readonly string[] => [
    ...new Set([datacenter, regionOf(topology, datacenter) ?? datacenter]),
  ];
  const named = links
    .filter(({ bytes }) => bytes !== undefined)
    .flatMap((link) =>
      placesOf(link.from).flatMap((from) => placesOf(link.to).map((to) => ({ link, subject: `${from} → ${to}` }))),
    );
  const totals = Map.groupBy(regionLinks, ({ from, to }) => `${from} → ${to}`);
  return [...Map.groupBy(named, ({ subject }) => subject)].flatMap(([subject, group]) =>
    rowsOf(LINK_METRICS, totals.get(subject) ?? group.map(({ link }) => link), { phase, subject }),
  );
}

/** Data at risk and recoveries. If a journal ends early, the region's later progress is unknown, so they are upper bounds. */
function backlogResults({ series, phases, regions, recoveries = [] }: Measured): readonly Result[] {
  const exposures = series.exposure.flatMap(({ region, points }) =>
    [{ name: "", fromMs: -Infinity, toMs: Infinity }, ...phases].flatMap(({ name: phase, fromMs, toMs }) =>
      rowsOf(
        EXPOSURE_METRICS,
        points.filter(({ atMs }) => atMs >= fromMs && atMs < toMs),
        { region, phase },
      ),
    ),
  );
  const afterFaults = [...Map.groupBy(recoveries, ({ region }) => region)].flatMap(([region, own]) =>
    [["", own] as const, ...Map.groupBy(own, ({ name }) => name)].flatMap(([subject, group]) =>
      subject === null ? [] : rowsOf(RECOVERY_METRICS, group, { region, subject }),
    ),
  );
  return [...exposures, ...afterFaults].map((result) =>
    regions.find(({ region }) => region === result.region)?.unmeasured?.isJournalMissing
      ? { ...result, low: 0, high: result.name === "recovery.snapshots" ? Infinity : result.high }
      : result,
  );
}
