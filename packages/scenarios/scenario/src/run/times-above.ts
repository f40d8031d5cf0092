// The report's rows for the expectations on `timeAboveMs`.

import { mustExist } from "@kvorum/base";
import type { TimeAboveRow } from "@kvorum/report";
import { roundMs } from "../analysis/exposure.ts";
import { timeOfIntervalsAbove, timeOfLagAbove } from "../analysis/time-above.ts";
import { timeAboveQueriesOf } from "../expectation/time-above-queries.ts";
import { TIME_ABOVE_PERIODS_MAX } from "../limits.ts";
import { lengthOf, type TimeAbove, type TimeAboveQuery } from "../recording/time-above-query.ts";
import { regionsOfWorkload } from "../schema/scenario-regions.ts";
import type { Scenario } from "../schema/scenario-schema.ts";
import { RateCurve } from "../workload/arrivals.ts";
import type { Findings } from "./findings.ts";
import type { ResultsPort } from "./sampling-ports.ts";

/** An expectation has no row if nothing was measured. @param sampled null in a run of every operation */
export function timesAboveOf(
  scenario: Scenario,
  findings: Findings,
  sampled: ResultsPort | null,
): readonly TimeAboveRow[] {
  return timeAboveQueriesOf(scenario, findings.plan).flatMap((query, position) => {
    const found = sampled === null ? measure(query, position, scenario, findings) : sampled.timeAbove(query);
    return found === null ? [] : rowOf(query, found, sampled !== null);
  });
}

function measure(query: TimeAboveQuery, position: number, scenario: Scenario, findings: Findings): TimeAbove | null {
  if (query.quantity.kind === "lag") {
    return timeOfLagAbove(findings.record, query);
  }
  const curves = scenario.workloads
    .filter((workload) => regionsOfWorkload(workload).some(({ name }) => name === query.region))
    .map((workload) => new RateCurve(workload, findings.plan.phases));
  // Without workloads, the operations are those of a play, which has no schedule.
  return timeOfIntervalsAbove(
    mustExist(findings.recorder.intervalCounts[position], "the counts of an expectation"),
    (interval) => curves.length > 0 && curves.every((curve) => curve.countIn(interval) === 0),
  );
}

function rowOf({ row, spans }: TimeAboveQuery, found: TimeAbove, isSampled: boolean): TimeAboveRow {
  const { timeMs, periods, emptyIntervals = 0 } = found;
  const bounds = { timeMs: [roundMs(timeMs.low), roundMs(timeMs.high)] as const };
  return {
    ...row,
    timeMs: roundMs(timeMs.value),
    totalMs: lengthOf(spans),
    periodCount: periods.length,
    longestPeriods: periods
      .toSorted((a, b) => b.toMs - b.fromMs - (a.toMs - a.fromMs))
      .slice(0, TIME_ABOVE_PERIODS_MAX)
      .map(({ fromMs, toMs }) => ({ fromMs: roundMs(fromMs), toMs: roundMs(toMs) })),
    ...(bounds.timeMs[0] < bounds.timeMs[1] &&
      (isSampled ? { uncertainty: bounds } : { unmeasured: { emptyIntervals, bounds } })),
  };
}
