// Finds the samples behind an expectation's metric that exceeded its upper bound.
import {
  type Bounds,
  EXPOSURE_METRICS,
  type Measured,
  metricOf,
  OUTAGE_METRICS,
  periodOfOutage,
  RECOVERY_METRICS,
  timeAboveSubject,
} from "@kvorum/report";
import { type CheckedRead, entryLagsOf } from "../analysis/region-tallies.ts";
import { type Excess, excessOf } from "../analysis/violations.ts";
import type { Expectation } from "../expectation/expectation-schema.ts";
import { timeAboveRowOf } from "../expectation/time-above-queries.ts";
import type { Findings } from "./findings.ts";

interface Run extends Pick<Findings, "record" | "recorder" | "script"> {
  readonly report: Measured;
  readonly staleReads: readonly CheckedRead[];
}

/** Empty if the metric has no samples in time, such as the bytes of a link or a number of samples. */
export function findExcesses(expectation: Expectation, limit: number, run: Run): readonly Excess[] {
  if ("percentile" in expectation && expectation.percentile === "count") {
    return [];
  }
  const region = "region" in expectation ? expectation.region : undefined;
  const phase = "phase" in expectation ? expectation.phase : undefined;
  const isInPhase = ({ fromMs }: Excess): boolean => {
    const own = run.recorder.phaseAt(run.recorder.originAtMs + fromMs);
    return own?.recorded === true && own.name === (phase ?? own.name);
  };
  const { report } = run;
  // The records of a sampled run cover only its simulated part, on a clock that leaves out the skipped time.
  const samples =
    report.uncertainty === undefined
      ? findInRecords(expectation, limit, run)
      : findInSeries(expectation, limit, report);
  return [
    ...findInRows(expectation, limit, report),
    ...[...samples, ...findExposures(expectation, limit, report)].filter(isInPhase),
  ].filter((it) => (region ?? it.region) === it.region);
}

/** Of the metrics that count or rank the rows of a report. */
function findInRows(expectation: Expectation, limit: number, report: Measured): readonly Excess[] {
  const { metric } = expectation;
  const wanted = "fault" in expectation ? expectation.fault : undefined;
  // Every row adds to a count.
  const exceeds = (bounds: Bounds | null): boolean =>
    bounds !== null && (/\.(count|snapshots)$/.test(metric) ? bounds.high > 0 : bounds.high >= limit);
  if (expectation.metric === "timeAboveMs") {
    const { phase, ...query } = timeAboveRowOf(expectation);
    return (report.timesAbove ?? [])
      .filter((row) => row.phase === phase && timeAboveSubject(row) === timeAboveSubject(query))
      .flatMap(({ region, longestPeriods }) => longestPeriods.slice(0, 1).map((period) => ({ region, ...period })));
  }
  if (isIn(OUTAGE_METRICS, metric)) {
    return report.outages
      .filter((it) => (wanted ?? it.fault) === it.fault && exceeds(OUTAGE_METRICS[metric].read([it])))
      .map((it) => ({ region: it.region, ...periodOfOutage(it) }));
  }
  if (isIn(RECOVERY_METRICS, metric)) {
    return (report.recoveries ?? [])
      .filter((it) => (wanted ?? it.name) === it.name && exceeds(RECOVERY_METRICS[metric].read([it])))
      .map(({ region, fault, catchUpMs }) => {
        const { atMs = 0, endedAtMs } = report.faults[fault] ?? {};
        return { region, fromMs: atMs, toMs: (endedAtMs ?? Infinity) + (catchUpMs ?? Infinity) };
      });
  }
  if (metric.startsWith("saturation.")) {
    return (report.saturation ?? []).map(({ fromMs = 0, toMs = Infinity }) => ({ fromMs, toMs }));
  }
  return /^(certificate\.|(durability|function)\.lost$)/.test(metric)
    ? report.failovers.filter(({ forced }) => forced).map(({ atMs }) => ({ fromMs: atMs, toMs: atMs }))
    : [];
}

function findExposures({ metric }: Expectation, limit: number, { series }: Measured): readonly Excess[] {
  return isIn(EXPOSURE_METRICS, metric)
    ? series.exposure.flatMap(({ region, points }) =>
        points
          .filter((point) => (EXPOSURE_METRICS[metric].read([point])?.high ?? 0) >= limit)
          .map(({ atMs }) => ({ region, fromMs: atMs, toMs: atMs + series.bucketMs })),
      )
    : [];
}

function findInRecords(
  expectation: Expectation,
  limit: number,
  { record, recorder, script, staleReads }: Run,
): readonly Excess[] {
  const { metric } = expectation;
  const { originAtMs, operationTimes } = recorder;
  const ofScript = script?.findExcesses(expectation, limit);
  if (ofScript) {
    return ofScript;
  }
  if (metric === "staleReads.stale" || metric === "staleReads.percent") {
    return staleReads.map(({ read, atMs }) => excessOf(read.region, atMs - originAtMs));
  }
  // A read is stale by at most the lag of the first write that it missed.
  const kind =
    metric === "staleReads.stalenessMs"
      ? "applied"
      : metric.endsWith("LagMs") && !isIn(RECOVERY_METRICS, metric) && metricOf(expectation).endsAt;
  if (kind) {
    return record.replicas.flatMap((replica) =>
      [...entryLagsOf(record.history, replica, { kind, endMs: record.endMs })]
        .filter(({ highMs }) => highMs >= limit)
        .map(({ commit, highMs }) => excessOf(replica.region, commit.latestMs - originAtMs, highMs)),
    );
  }
  return recorder.regions.flatMap(({ region }) =>
    isOnFailures(metric)
      ? operationTimes.failuresOf(region).map((atMs) => excessOf(region, atMs))
      : operationTimes
          .latenciesOf(region, metric.replace(/Ms$/, ""))
          .filter(({ durationMs }) => durationMs >= limit)
          .map(({ atMs, durationMs }) => excessOf(region, atMs, durationMs)),
  );
}

/** The buckets with a failure, or whose p99 or peak lag exceeded the bound. */
function findInSeries({ metric }: Expectation, limit: number, { series }: Measured): readonly Excess[] {
  const bucketsOf = <Point extends { readonly atMs: number }>(
    rows: readonly { readonly region: string; readonly points: readonly Point[] }[],
    exceeds: (point: Point) => boolean,
  ): readonly Excess[] =>
    rows.flatMap(({ region, points }) =>
      points.filter(exceeds).map(({ atMs }) => ({ region, fromMs: atMs, toMs: atMs + series.bucketMs })),
    );
  if (metric === "writeMs" || metric === "strongReadMs" || metric === "eventualReadMs") {
    return bucketsOf(series.clients, (point) => (point[`${metric}P99`] ?? 0) >= limit);
  }
  if (metric === "replicationLagMs" || metric === "durableLagMs") {
    return bucketsOf(series.exposure, ({ ageMs }) => (ageMs ?? 0) >= limit);
  }
  return isOnFailures(metric) ? bucketsOf(series.clients, ({ failed }) => failed > 0) : [];
}

function isOnFailures(metric: string): boolean {
  return metric === "operations.failed" || metric === "operations.failedPercent";
}

function isIn<Table extends object>(table: Table, metric: string): metric is keyof Table & string {
  return Object.hasOwn(table, metric);
}
