// What an expectation's metric may have been if a play had not waited for its stalled calls.
import { sumOf } from "@kvorum/base";
import { DurationHistogram, type OperationKind } from "@kvorum/measurements";
import { PERCENTILE_SHARES } from "@kvorum/report";
import { omittedSamplesOf } from "../analysis/omission.ts";
import type { Expectation, TimeAboveExpectation } from "../expectation/expectation-schema.ts";
import { timeAboveQueriesOf } from "../expectation/time-above-queries.ts";
import { STALL } from "../limits.ts";
import { IntervalCounts } from "../recording/interval-counts.ts";
import { lengthOf } from "../recording/time-above-query.ts";
import type { Findings } from "./findings.ts";

interface Omitted {
  readonly kind: OperationKind;
  /** Since the start of the load. */
  readonly atMs: number;
  readonly durationMs: number;
  readonly hasFailed: boolean;
}

type Run = Pick<Findings, "recorder" | "plan" | "script">;

/** Undefined if no omitted operation belongs to the metric. */
export function findUnstalled(expectation: Expectation, measured: number, run: Run): number | undefined {
  const { metric } = expectation;
  const region = "region" in expectation ? expectation.region : undefined;
  if ("workload" in expectation || "route" in expectation) {
    return undefined;
  }
  const { recorder } = run;
  const phase = "phase" in expectation ? expectation.phase : undefined;
  const omitted = omittedIn({ region, phase }, run);
  const rows = (phase === undefined ? recorder.regions : recorder.ofPhase(phase)).filter(
    (it) => region === undefined || it.region === region,
  );
  const [own] = rows;
  if (omitted.length === 0 || own === undefined) {
    return undefined;
  }
  if (metric === "timeAboveMs") {
    return measured + timeOfOmittedAbove(expectation, omitted, run);
  }
  if (metric === "operations.failedPercent") {
    const failed = sumOf(rows, (it) => it.failed) + omitted.filter(({ hasFailed }) => hasFailed).length;
    return Math.max(measured, (100 * failed) / (sumOf(rows, (it) => it.succeeded + it.failed) + omitted.length));
  }
  const samples = omitted.filter(({ kind }) => metric === `${kind}Ms`);
  const [first] = samples;
  const percentile = "percentile" in expectation ? expectation.percentile : "count";
  if (first === undefined || percentile === "count" || percentile === "min") {
    return undefined;
  }
  const histogram = new DurationHistogram();
  histogram.addEncoded(own.latency[first.kind].encoded());
  for (const durationMs of [...(own.failedAfterMs.get(first.kind) ?? []), ...samples.map((it) => it.durationMs)]) {
    histogram.record(durationMs);
  }
  // A loop may make up for the omitted operations afterwards. Then those take the place of fast samples, and do not add to their number.
  const ownShare = 1 - samples.length / histogram.count;
  const tailShare = STALL.tailMargin * ownShare * (1 - PERCENTILE_SHARES[percentile]);
  return Math.max(measured, histogram.percentileMs(100 * (1 - tailShare)));
}

function omittedIn(
  { region, phase }: { readonly region: string | undefined; readonly phase: string | undefined },
  { script, recorder }: Run,
): readonly Omitted[] {
  return (script?.omissions ?? [])
    .filter((omission) => region === undefined || omission.region === region)
    .flatMap((omission) =>
      [...omittedSamplesOf(omission)]
        .filter(
          ({ atMs }) => recorder.isRecorded(atMs) && (phase === undefined || recorder.phaseAt(atMs)?.name === phase),
        )
        .map(({ atMs, durationMs }) => ({ ...omission, atMs: atMs - recorder.originAtMs, durationMs })),
    );
}

/** The intervals in which an omitted operation would have been above the threshold. Some may have been above it anyway. */
function timeOfOmittedAbove(expectation: TimeAboveExpectation, omitted: readonly Omitted[], { plan }: Run): number {
  const [query] = timeAboveQueriesOf({ expectations: [expectation] }, plan);
  if (query === undefined || query.quantity.kind === "lag") {
    return 0;
  }
  const counts = new IntervalCounts(query, query.quantity.intervalMs);
  for (const { kind, atMs, durationMs, hasFailed } of omitted) {
    counts.add(query.region, kind, { atMs, durationMs: hasFailed ? Infinity : durationMs });
  }
  return lengthOf([...counts.intervals()].filter(({ bad }) => bad > 0));
}
