// Builds the report's rows and checks of the function workloads from what their operations recorded.
import { formatCount, sumOf } from "@kvorum/base";
import { type Check, type FunctionMetrics, type FunctionRow, requireExamined, type Scheduling } from "@kvorum/report";
import type { MissingWrites, RunRecorder } from "@kvorum/scenario/internals";
import type { FunctionOperation, FunctionRecord } from "../function-record.ts";
import { REDIRECT_TARGETS_MAX } from "../limits.ts";
import type { RouteResponse } from "../route-recorder.ts";
import { type CheckContext, type FailureSubject, findOwnFailureCheck } from "./own-failures.ts";
import { cdfOf, timingOf } from "./timing.ts";

export interface FunctionFindings {
  readonly recorder: RunRecorder;
  readonly lost: MissingWrites;
  readonly scheduling: Scheduling | null;
}

/** Of the recorded phases. Lost writes are those of the whole run, as in the durability check. */
export function functionRow(
  record: FunctionRecord,
  findings: FunctionFindings,
  responses: ReadonlyMap<FunctionOperation, readonly RouteResponse[]>,
): FunctionRow {
  const operations = record.operations.filter(({ intendedAtMs }) => findings.recorder.isRecorded(intendedAtMs));
  const own = operations.flatMap((operation) => responses.get(operation) ?? []);
  const routeStatuses = [...Map.groupBy(own, ({ route, status }) => `${status} ${route}`).values()].flatMap((same) =>
    same.slice(0, 1).map((first) => ({ ...first, count: same.length })),
  );
  return { ...rowOf(record, operations, findings), ...(own.length > 0 && { routeStatuses }) };
}

/** Of the whole run: a job also runs for the setup and after the load. */
export function jobRow(record: FunctionRecord, findings: FunctionFindings): FunctionRow {
  return rowOf(record, record.operations, findings);
}

function rowOf(
  record: FunctionRecord,
  operations: readonly FunctionOperation[],
  findings: FunctionFindings,
): FunctionRow {
  const places = [...lostOperationsOf(record, findings.lost).values()];
  const metrics = metricsOf(record, operations, findings);
  const { unread } = findings.lost;
  return {
    ...metrics,
    lost: places.length,
    ...(unread > 0 && {
      unmeasured: { bounds: { ...metrics.unmeasured?.bounds, lost: [places.length, places.length + unread] } },
    }),
    lostAt: [...Map.groupBy(places, (place) => place)].map(([place, { length }]) => ({ place, count: length })),
    exceptions: record.exceptions,
    ...statusesOf(operations),
    ...redirectsOf(operations),
    ...sequentialCallsOf(operations),
    cdf: cdfOf(operations),
  };
}

export function functionMetricsIn(phase: string, record: FunctionRecord, findings: FunctionFindings): FunctionMetrics {
  const own = record.operations.filter(({ intendedAtMs }) => findings.recorder.phaseAt(intendedAtMs)?.name === phase);
  return metricsOf(record, own, findings);
}

/** One check per name. A second one appears only to fail. */
export function functionChecks(records: readonly FunctionRecord[], context: CheckContext): readonly Check[] {
  const { recorder } = context;
  return [...Map.groupBy(records, ({ name }) => name)].flatMap(([name, own]) => {
    const assertions = own.flatMap(({ region, exceptions }) =>
      exceptions.filter(({ isAssertion }) => isAssertion).map((exception) => ({ ...exception, region })),
    );
    const [first] = assertions.toSorted((a, b) => a.firstAtMs - b.firstAtMs);
    const failed = assertions.reduce((sum, { count }) => sum + count, 0);
    const succeeded = sumOf(own, (record) => countOf(examinedOf(record, recorder), "succeeded"));
    const detail =
      first === undefined
        ? `${formatCount(succeeded, "operation")} succeeded`
        : `${formatCount(failed, "assertion")} failed, the first in ${first.region} at ${first.place ?? "an unknown line"}: ${first.text}`;
    const problem =
      findOwnFailures({ kind: "function", name }, own, context) ??
      (first === undefined ? findNoCalls(name, own) : undefined);
    return [
      requireExamined(succeeded, { name: `function ${name}: no assertion failed`, ok: first === undefined, detail }),
      ...(problem === undefined ? [] : [problem]),
    ];
  });
}

/** A check appears only to fail. Any copy may get a message, so the regions count together. */
export function jobChecks(records: readonly FunctionRecord[], context: CheckContext): readonly Check[] {
  return [...Map.groupBy(records, ({ name }) => name)].flatMap(
    ([name, own]) => findOwnFailures({ kind: "job", name }, own, context) ?? [],
  );
}

function findOwnFailures(
  subject: Pick<FailureSubject, "kind" | "name">,
  records: readonly FunctionRecord[],
  context: CheckContext,
): Check | undefined {
  const failures = records.flatMap((record) => record.failures);
  const failed = sumOf(records, ({ operations }) => countOf(operations, "failed"));
  const countOperations = (region: string | undefined): number =>
    sumOf(records, (record) => ((region ?? record.region) === record.region ? record.operations.length : 0));
  return findOwnFailureCheck({ ...subject, failures, failed, countOperations }, context);
}

/** Such a function would pass every bound on its latency. */
function findNoCalls(name: string, records: readonly FunctionRecord[]): Check | undefined {
  const started = records.filter(({ operations }) => operations.length > 0);
  const detail = "it made no call on the cluster: use the client that it is given, or openKv() without an address";
  return started.length > 0 && started.every(({ hasUsedCluster }) => !hasUsedCluster)
    ? { name: `function ${name}: it runs on the cluster`, ok: false, detail }
    : undefined;
}

/** The operations of the recorded phases, or all if it has none there. A success in the warm-up says nothing about the results. */
function examinedOf({ operations }: FunctionRecord, recorder: RunRecorder): readonly FunctionOperation[] {
  const recorded = operations.filter(({ intendedAtMs }) => recorder.isRecorded(intendedAtMs));
  return recorded.length > 0 ? recorded : operations;
}

function redirectsOf(operations: readonly FunctionOperation[]): Pick<FunctionRow, "redirects"> {
  const all = operations.flatMap(({ redirects }) => redirects);
  const listed = [...Map.groupBy(all, ({ target }) => target)]
    .sort(([, a], [, b]) => b.length - a.length)
    .slice(0, REDIRECT_TARGETS_MAX)
    .map(([target]) => target);
  const entries = all.map((it) => ({ ...it, target: listed.includes(it.target) ? it.target : null }));
  const redirects = [...Map.groupBy(entries, (it) => JSON.stringify(it)).values()]
    .flatMap((same) => same.slice(0, 1).map((first) => ({ ...first, count: same.length })))
    .sort((a, b) => b.count - a.count);
  return redirects.length === 0 ? {} : { redirects };
}

function statusesOf(operations: readonly FunctionOperation[]): Pick<FunctionRow, "statuses"> {
  const groups = [
    ...Map.groupBy(
      operations.flatMap(({ statuses }) => statuses),
      String,
    ),
  ];
  return groups.length === 0
    ? {}
    : { statuses: Object.fromEntries(groups.map(([status, { length }]) => [status, length])) };
}

function sequentialCallsOf(operations: readonly FunctionOperation[]): Pick<FunctionRow, "sequentialCalls"> {
  const succeeded = operations.filter(({ outcome }) => outcome === "succeeded");
  const sorted = (succeeded.length > 0 ? succeeded : operations)
    .map(({ chains: { all, strong, strongOrBounded }, maxStalenessMs }) => ({
      all: all.length,
      strong: strong.length,
      strongOrBounded: strongOrBounded.length,
      maxStalenessMs,
    }))
    .sort((a, b) => a.strong - b.strong || a.all - b.all);
  // As in the median latency, failed operations rank last.
  const median = sorted[Math.ceil(operations.length / 2) - 1] ?? sorted.at(-1);
  return median === undefined ? {} : { sequentialCalls: median };
}

function metricsOf(
  { name, region }: FunctionRecord,
  operations: readonly FunctionOperation[],
  { scheduling }: FunctionFindings,
): FunctionMetrics {
  const { latencyMs, ...timing } = timingOf("functionMs", operations, scheduling);
  const commits = sumOf(operations, (it) => it.commits);
  return {
    name,
    region,
    functionMs: latencyMs,
    commits,
    conflicts: sumOf(operations, (it) => it.conflicts),
    ...timing,
  };
}

/** The operations that succeeded and lost a write, each with the place of its first lost write. */
function lostOperationsOf(
  { commits }: FunctionRecord,
  { missing }: MissingWrites,
): ReadonlyMap<FunctionOperation, string | null> {
  const places = new Map<FunctionOperation, string | null>();
  for (const { operation, place } of missing.flatMap((versionstamp) => commits.get(versionstamp) ?? [])) {
    if (operation.outcome === "succeeded" && !places.has(operation)) {
      places.set(operation, place);
    }
  }
  return places;
}

function countOf(operations: readonly FunctionOperation[], wanted: FunctionOperation["outcome"]): number {
  return operations.reduce((sum, { outcome }) => sum + Number(outcome === wanted), 0);
}
