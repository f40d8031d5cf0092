// Builds a script's parts of the report from what its run recorded.
import { sumOf } from "@kvorum/base";
import type { Check } from "@kvorum/report";
import type { Expectation, ScriptResults, ScriptResultsContext } from "@kvorum/scenario/internals";
import { type Excess, excessOf, FaultPeriods, type Faults, PLAY, withViolation } from "@kvorum/scenario/internals";
import type { FailedCall } from "@kvorum/script-host";
import type { FunctionRecord } from "../function-record.ts";
import type { RouteRecord, RouteRecorder } from "../route-recorder.ts";
import type { StageNotes } from "../stage.ts";
import { functionChecks, functionMetricsIn, functionRow, jobChecks, jobRow } from "./function-rows.ts";
import { type CheckContext, findOwnFailureCheck } from "./own-failures.ts";
import { routeMetricsIn, routeRow } from "./route-rows.ts";

export interface ScriptRecords {
  readonly functions: readonly FunctionRecord[];
  readonly jobs: readonly FunctionRecord[];
  readonly routes: RouteRecorder;
  readonly notes: StageNotes;
  readonly expectations: readonly Expectation[];
  /** In the order of their ends. */
  readonly failedCalls: readonly FailedCall[];
  /** Those of the play, the hooks and the host. @param areRequestsExcused whether a fault explains any of `failedCalls` */
  readonly ownChecks: (areRequestsExcused: boolean) => readonly Check[];
}

export function resultsOfRecords(
  records: ScriptRecords,
  context: ScriptResultsContext,
): Pick<ScriptResults, "rows" | "rowsIn" | "checks" | "findExcesses"> {
  const { functions, jobs } = records;
  const routes = records.routes.records();
  const responses = records.routes.responses();
  const { originAtMs } = context.recorder;
  return {
    rows: {
      ...(functions.length > 0 && { functions: functions.map((it) => functionRow(it, context, responses)) }),
      ...(routes.length > 0 && { routes: routes.map((it) => routeRow(it, context)) }),
      ...(jobs.length > 0 && { jobs: jobs.map((it) => jobRow(it, context)) }),
    },
    rowsIn: (phase) => ({
      ...(functions.length > 0 && { functions: functions.map((it) => functionMetricsIn(phase, it, context)) }),
      ...(routes.length > 0 && { routes: routes.map((it) => routeMetricsIn(phase, it, context)) }),
    }),
    checks: (report) => checksOf(records, context, report),
    findExcesses: (expectation, limit) =>
      findExcesses(expectation, limit, { functions: [...functions, ...jobs], routes, originAtMs }),
  };
}

function checksOf(
  records: ScriptRecords,
  { recorder, sharing }: ScriptResultsContext,
  report: Faults,
): readonly Check[] {
  const { functions, jobs, expectations, failedCalls } = records;
  const { originAtMs } = recorder;
  const faults = new FaultPeriods(report, { ...sharing, originAtMs });
  const context = { expectations, recorder, faults, failedCalls };
  const ofPlay = findMeasurementCheck(records.notes, context);
  return [
    ...functionChecks(functions, context),
    ...jobChecks(jobs, context),
    ...(ofPlay === undefined ? [] : [ofPlay]),
    ...records.ownChecks(faults.explainAny(failedCalls)),
  ].map((check) =>
    withViolation(check, "function.failed", failuresOf(check, [...functions, ...jobs], context), report),
  );
}

function findMeasurementCheck({ failures }: StageNotes, context: CheckContext): Check | undefined {
  const { regions } = context.recorder;
  const failed = Math.max(
    failures.length,
    sumOf(regions, (region) => region.failed),
  );
  // The recorder counts no success in the warm-up, which can only raise a share of failures.
  const countOperations = (region: string | undefined): number =>
    sumOf(regions, (it) => ((region ?? it.region) === it.region ? it.succeeded + it.failed : 0));
  return findOwnFailureCheck({ kind: "measurement", name: PLAY, failures, failed, countOperations }, context);
}

/** The operations behind a failed check of a function's assertions or exceptions. Empty for any other check. */
function failuresOf(
  check: Check,
  records: readonly FunctionRecord[],
  { recorder, faults }: CheckContext,
): readonly Excess[] {
  const [, name, claim] = /^(?:function|job) (.*): (no assertion failed|it succeeds)$/.exec(check.name) ?? [];
  const timesMsOf = (record: FunctionRecord): readonly number[] =>
    claim === "it succeeds"
      ? record.failures.flatMap((it) =>
          faults.explainAny(it.failedCalls) ? [] : it.intendedAtMs - recorder.originAtMs,
        )
      : record.assertionTimesMs;
  return records
    .filter((record) => !check.ok && record.name === name)
    .flatMap((record) => timesMsOf(record).map((atMs) => excessOf(record.region, atMs)));
}

function findExcesses(
  expectation: Expectation,
  limit: number,
  {
    functions,
    routes,
    originAtMs,
  }: {
    readonly functions: readonly FunctionRecord[];
    readonly routes: readonly RouteRecord[];
    readonly originAtMs: number;
  },
): readonly Excess[] | null {
  const { metric } = expectation;
  if (metric === "functionMs" || metric === "function.failed" || metric === "function.failedPercent") {
    return functions
      .filter(({ name }) => name === expectation.workload)
      .flatMap(({ region, operations }) =>
        operations
          .filter(({ outcome, durationMs }) => outcome === "failed" || (metric === "functionMs" && durationMs >= limit))
          .map(({ intendedAtMs, durationMs }) => excessOf(region, intendedAtMs - originAtMs, durationMs)),
      );
  }
  if ("route" in expectation) {
    return routes
      .filter(({ name }) => name === expectation.route)
      .flatMap(({ requests }) => requests)
      .filter(({ outcome, durationMs }) =>
        outcome === "failed" ? metric !== "route.roundTrips" : metric === "routeMs" && durationMs >= limit,
      )
      .map(({ region, sentAtMs, durationMs }) => excessOf(region, sentAtMs - originAtMs, durationMs));
  }
  return null;
}
