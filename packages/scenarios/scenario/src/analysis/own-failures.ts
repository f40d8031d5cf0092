// The operations that failed although none of their KV calls did. That is a failure of the user's code, so it fails the run, unless an
// expectation bounds it. An operation whose call a fault broke is the scenario's subject, and only an expectation fails on it.
import { formatCount, formatList } from "@kvorum/base";
import type { Check } from "@kvorum/report";
import { exceptionText } from "@kvorum/script-host";
import type { Expectation } from "../expectation/expectation-schema.ts";
import type { OwnFailure } from "../recording/function-record.ts";
import type { RunRecorder } from "../recording/run-recorder.ts";

/** The operations of one name, in all regions. */
export interface FailureSubject {
  /** A measurement is a `stage.measure()` of the play. */
  readonly kind: "function" | "job" | "measurement";
  readonly name: string;
  readonly failures: readonly OwnFailure[];
  /** For any reason. A bound of that many passes. */
  readonly failed: number;
  /** Of the whole run, in one region or in all. */
  readonly countOperations: (region: string | undefined) => number;
}

type Phases = Pick<RunRecorder, "isRecorded" | "phaseAt">;

/** A check appears only to fail. */
export function findOwnFailureCheck(
  subject: FailureSubject,
  expectations: readonly Expectation[],
  phases: Phases,
): Check | undefined {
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
  const advice = [
    `${formatCount(unbounded.length, "operation")} in ${regions} failed without a failed KV call, the first${when}: ${exceptionText(first.exception)}`,
    `to allow failures, add the expectation { ${metric}, atMost: ${subject.failed} }`,
  ];
  return {
    name: kind === "measurement" ? "script: its measurements succeed" : `${kind} ${name}: it succeeds`,
    ok: false,
    detail: advice.join("; "),
  };
}

/** No expectation measures the warm-up, so a failure in it is allowed only by a bound that the whole run meets. */
function failuresAllowedBy(expectation: Expectation, subject: FailureSubject, phases: Phases): readonly OwnFailure[] {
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
function isMeasured({ kind }: FailureSubject, { intendedAtMs }: OwnFailure, phases: Phases): boolean {
  return kind === "job" || phases.isRecorded(intendedAtMs);
}

/** Whether the failure adds to the expectation's metric. */
function counts(expectation: Expectation, { kind, name }: FailureSubject, { serverErrors }: OwnFailure): boolean {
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
