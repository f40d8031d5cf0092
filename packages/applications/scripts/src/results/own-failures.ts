// The failed operations that no fault explains. They are failures of the user's code, so they fail the run, unless an expectation
// bounds them. An operation whose call failed during a fault or its recovery is the scenario's subject, and only an expectation fails on it.
import { formatCount, formatList } from "@kvorum/base";
import type { Check } from "@kvorum/report";
import type { Expectation, FaultPeriods, RunRecorder } from "@kvorum/scenario/internals";
import { exceptionText, type FailedCall } from "@kvorum/script-host";
import type { OperationFailure } from "../function-record.ts";

/** The operations of one name, in all regions. */
export interface FailureSubject {
  /** A measurement is a `stage.measure()` of the play. */
  readonly kind: "function" | "job" | "measurement";
  readonly name: string;
  readonly failures: readonly OperationFailure[];
  /** For any reason. A bound of that many passes. */
  readonly failed: number;
  /** Of the whole run, in one region or in all. */
  readonly countOperations: (region: string | undefined) => number;
}

export interface CheckContext {
  readonly recorder: RunRecorder;
  readonly expectations: readonly Expectation[];
  readonly faults: FaultPeriods;
  /** Of the whole script, in the order of their ends. */
  readonly failedCalls: readonly FailedCall[];
}

type Phases = Pick<RunRecorder, "isRecorded" | "phaseAt">;

/** A check appears only to fail. */
export function findOwnFailureCheck(all: FailureSubject, context: CheckContext): Check | undefined {
  const { expectations, recorder: phases, faults } = context;
  const subject = { ...all, failures: all.failures.filter(({ failedCalls }) => !faults.explainAny(failedCalls)) };
  const { kind, name } = subject;
  const allowed = new Set(expectations.flatMap((it) => failuresAllowedBy(it, subject, phases)));
  const unbounded = subject.failures
    .filter((failure) => !allowed.has(failure))
    .sort((a, b) => a.intendedAtMs - b.intendedAtMs);
  const [first] = unbounded;
  if (first === undefined) {
    return undefined;
  }
  const regions = formatList([...new Set(unbounded.map(({ region }) => region))]);
  const when = isMeasured(subject, first, phases) ? "" : " outside the measured phases";
  const metric =
    kind === "measurement"
      ? 'metric: "operations.failed"'
      : `metric: "function.failed", workload: ${JSON.stringify(name)}`;
  const hasFailedCalls = unbounded.some(({ failedCalls }) => failedCalls.length > 0);
  const how = hasFailedCalls ? "for a reason other than a fault" : "without a failed KV call";
  const advice = [
    `${formatCount(unbounded.length, "operation")} in ${regions} failed ${how}, the first${when}: ${exceptionText(first.exception)}`,
    ...describeFailedCall(first, context.failedCalls),
    `to allow failures, add the expectation { ${metric}, atMost: ${subject.failed} }`,
  ];
  return {
    name: kind === "measurement" ? "script: its measurements succeed" : `${kind} ${name}: it succeeds`,
    ok: false,
    detail: advice.join("; "),
  };
}

/** Its own last failed call, or else one of other code that failed while it ran. A shared promise hides which operations await a call. */
function describeFailedCall(failure: OperationFailure, ofScript: readonly FailedCall[]): readonly string[] {
  const textOf = ({ place, code }: FailedCall): string => `${place === null ? "" : ` at ${place}`} failed with ${code}`;
  const own = failure.failedCalls.at(-1);
  if (own !== undefined) {
    return [`its KV call${textOf(own)} outside this run's faults and their recovery`];
  }
  const other = ofScript.findLast(({ endedAtMs }) => endedAtMs <= failure.endedAtMs);
  return other === undefined || other.endedAtMs < failure.intendedAtMs
    ? []
    : [
        `meanwhile another KV call${textOf(other)}, which is the cause if requests share its result, as in a cached promise`,
      ];
}

/** No expectation measures the warm-up, so a failure in it is allowed only by a bound that the whole run meets. */
function failuresAllowedBy(
  expectation: Expectation,
  subject: FailureSubject,
  phases: Phases,
): readonly OperationFailure[] {
  const limit = upperLimitOf(expectation);
  const region = "region" in expectation ? expectation.region : undefined;
  const phase = "phase" in expectation ? expectation.phase : undefined;
  if (limit === undefined) {
    return [];
  }
  const counted = subject.failures.filter(
    (it) => (region ?? it.region) === it.region && counts(expectation, subject, it),
  );
  const scale = expectation.metric.endsWith("Percent") ? 100 / subject.countOperations(region) : 1;
  return counted.filter((failure) =>
    isMeasured(subject, failure, phases)
      ? phase === undefined || phase === phases.phaseAt(failure.intendedAtMs)?.name
      : counted.length * scale <= limit,
  );
}

/** A job's row covers the whole run. */
function isMeasured({ kind }: FailureSubject, { intendedAtMs }: OperationFailure, phases: Phases): boolean {
  return kind === "job" || phases.isRecorded(intendedAtMs);
}

/** Whether the failure adds to the expectation's metric. */
function counts(expectation: Expectation, { kind, name }: FailureSubject, { serverErrors }: OperationFailure): boolean {
  const { metric } = expectation;
  if (metric === "function.failed" || metric === "function.failedPercent") {
    return kind !== "measurement" && expectation.workload === name;
  }
  if (metric === "function.statusPercent") {
    const prefix = String(expectation.status).replace("xx", "");
    return expectation.workload === name && serverErrors.some((status) => String(status).startsWith(prefix));
  }
  const isOnOperations =
    metric === "operations.failed" ||
    metric === "operations.failedPercent" ||
    (metric === "operations.errors" && expectation.code === "function_failed");
  return isOnOperations && kind !== "job";
}

/** The highest value that passes; undefined without an upper bound. */
function upperLimitOf({ metric, below, atMost, equals, near }: Expectation): number | undefined {
  const belowLimit = below === undefined || metric.endsWith("Percent") ? below : Math.ceil(below) - 1;
  const limits = [belowLimit, atMost, equals, near && near.value + near.within].filter((it) => it !== undefined);
  return limits.length === 0 ? undefined : Math.min(...limits);
}
