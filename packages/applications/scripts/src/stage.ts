// Creates the stage of a play, and records its calls, counts and checks.

import { createPrng, type ErrorCode, escapeControls, isTransient, KvorumError, type Region } from "@kvorum/base";
import { type Cluster, type ClusterKv, type ClusterNodeStatus, withClusterLag } from "@kvorum/cluster";
import { OPERATION_KINDS, type OperationKind } from "@kvorum/measurements";
import type { Check } from "@kvorum/report";
import type { ScriptApps, Stage, StageCheck } from "@kvorum/scenario";
import type { RunRecorder, Timeline } from "@kvorum/scenario/internals";
import {
  type DescribedException,
  describeException,
  exceptionText,
  type FailedCall,
  type ScriptHost,
  scriptContext,
  type Task,
  TaskRequests,
} from "@kvorum/script-host";
import { resolveClientRegion } from "@kvorum/wan";
import type { OperationFailure } from "./function-record.ts";
import { Measurement } from "./measurement.ts";
import { createStageProbe } from "./stage-probe.ts";
import type { UncaughtExceptions } from "./uncaught-exceptions.ts";

/** What a play recorded. Mutable; written by its stage. */
export interface StageNotes {
  readonly counts: Map<string, number>;
  readonly checks: Check[];
  /** Of its measurements. */
  readonly failures: OperationFailure[];
}

export interface StageParts {
  readonly apps: ScriptApps;
  readonly cluster: Cluster;
  readonly seed: number;
  readonly signal: AbortSignal;
  readonly endAtMs: number;
  readonly notes: StageNotes;
  readonly uncaught: UncaughtExceptions;
  readonly recorder: RunRecorder;
  readonly timeline: Timeline;
  readonly host: ScriptHost;
  /** The play's own. */
  readonly task: Task;
  readonly openClient: (region: Region, bookmark: string | undefined) => Promise<ClusterKv>;
  readonly openProbeClient: (region: Region) => Promise<ClusterKv>;
}

const LABEL_CHECK = "script: measure() names what it measures";

export function createStage(parts: StageParts): Stage {
  const { cluster, signal, notes, recorder, timeline, host } = parts;
  const { originAtMs } = recorder;
  const statuses = async (): Promise<readonly ClusterNodeStatus[]> => {
    const answers = await Promise.allSettled(cluster.nodes.map((node) => node.status()));
    const nodes = answers.flatMap((answer) => (answer.status === "fulfilled" ? [answer.value] : []));
    return nodes.map((node) => withClusterLag(node, nodes));
  };
  const serve = <T>(work: () => Promise<T>): Promise<T> => {
    host.waits?.check(scriptContext.getStore()?.task);
    return host.serve(work);
  };
  return {
    ...parts.apps,
    topology: cluster.topology,
    random: createPrng(parts.seed, "play"),
    signal,
    endAtMs: parts.endAtMs,
    nowMs: () => cluster.clock.nowMs() - originAtMs,
    until: async (atMs) => {
      signal.throwIfAborted();
      await serve(() => cluster.clock.sleepUntil(originAtMs + atMs, signal));
    },
    openClient: (name, bookmark) =>
      serve(() => parts.openClient(resolveClientRegion(cluster.topology, name), bookmark)),
    openProbe: async (name) => {
      const region = resolveClientRegion(cluster.topology, name);
      const client = await serve(() => parts.openProbeClient(region));
      const probe = createStageProbe({ client, region, clock: cluster.clock, recorder, signal, statuses });
      return {
        timeToVisible: (key, versionstamp) => {
          scriptContext.getStore()?.task.calls.polled?.();
          return serve(() => probe.timeToVisible(key, versionstamp));
        },
      };
    },
    statuses: () => serve(statuses),
    inflict: (fault) => serve(() => timeline.inflict(fault)),
    measure: async (name, kind, work) =>
      await measure(parts, { region: resolveClientRegion(cluster.topology, name), kind }, work),
    count: (name, by) => {
      if (!Number.isFinite(by)) {
        throw new TypeError(`count() adds a number to ${JSON.stringify(name)}, but was given ${describeValue(by)}`);
      }
      notes.counts.set(name, (notes.counts.get(name) ?? 0) + by);
    },
    check: (check) => notes.checks.push(parseCheck(check)),
  };
}

async function measure<T>(
  { cluster: { clock }, signal, host, notes, uncaught, task: playTask }: StageParts,
  { region, kind }: { readonly region: Region; readonly kind: OperationKind },
  work: () => Promise<T>,
): Promise<T | null> {
  if (!OPERATION_KINDS.includes(kind)) {
    throw new TypeError(`measure() has no kind ${JSON.stringify(kind)}; there are ${OPERATION_KINDS.join(", ")}`);
  }
  const task = scriptContext.getStore()?.task ?? playTask;
  host.waits?.check(task);
  // A measurement within another counts by itself.
  const outer = task.calls instanceof Measurement ? playTask.calls : task.calls;
  const intendedAtMs = clock.nowMs();
  const measurement = new Measurement({ region, kind, intendedAtMs }, outer);
  const requests = new TaskRequests(
    (late) => host.otherRequests.add(late),
    (task.requests ?? host.otherRequests).inFlight,
  );
  const own: Task = { ...task, requests, calls: measurement, discard: () => measurement.cancel() };
  host.waits?.markRunning(own);
  const noteFailure = (exception: DescribedException, failedCalls: readonly FailedCall[]): void => {
    notes.failures.push({ region, intendedAtMs, endedAtMs: clock.nowMs(), failedCalls, exception, serverErrors: [] });
  };
  let result: T | null = null;
  let code: ErrorCode | null = null;
  try {
    const pending = host.run(own, work);
    if (typeof pending?.then !== "function") {
      throw new TypeError("the function of measure() returned no promise, so it would measure 0 ms; add `return`");
    }
    result = await pending;
    const failure = await host.run(own, () => requests.finish(undefined));
    code = failure === null ? null : "function_failed";
    if (failure?.isAssertion) {
      uncaught.add(failure);
    } else if (failure !== null) {
      noteFailure(failure, measurement.failedCalls);
      if (failure.place !== null && measurement.failedCalls.length > 0) {
        uncaught.addOfMeasurement(failure);
      }
    }
  } catch (thrown) {
    if (signal.aborted || !(thrown instanceof KvorumError)) {
      measurement.cancel();
      throw thrown;
    }
    code = thrown.code;
    // Another task may have made the call that failed, as when both await one cached promise.
    const shared = isTransient(code) ? [{ code, place: null, sentAtMs: intendedAtMs, endedAtMs: clock.nowMs() }] : [];
    noteFailure(describeException(thrown), measurement.failedCalls.length > 0 ? measurement.failedCalls : shared);
  }
  host.waits?.check(own);
  const text = measurement.end(clock.nowMs(), code);
  if (text !== null) {
    const detail = exceptionText({ place: describeException(new Error(text)).place, text });
    if (!notes.checks.some((check) => check.detail === detail)) {
      notes.checks.push({ name: LABEL_CHECK, ok: false, detail });
    }
  }
  return result;
}

/** A script runs without a type check, and a function or a promise in place of `ok` would always pass. */
function parseCheck(check: StageCheck): Check {
  if (typeof check?.name !== "string") {
    throw new TypeError(
      'check() takes an object with a name: check({ name: "the cart is full", ok: cart.length > 0 })',
    );
  }
  const { name, detail, notJudged } = check;
  const ok: unknown = typeof check.ok === "function" ? check.ok() : check.ok;
  if (typeof ok !== "boolean") {
    const remedy = ok instanceof Promise ? "await it first" : "compare it with the value that you expect";
    throw new TypeError(
      `check(${JSON.stringify(name)}) needs true or false for ok, but got ${describeValue(ok)}; ${remedy}`,
    );
  }
  return {
    name: escapeControls(name),
    ok,
    detail: escapeControls(String(detail ?? (ok ? "passed" : "failed"))),
    ...(ok && notJudged !== undefined && { notJudged: String(notJudged) }),
  };
}

function describeValue(value: unknown): string {
  if (value instanceof Promise) {
    return "a promise";
  }
  return value === null || value === undefined || Number.isNaN(value)
    ? String(value)
    : `a value of type ${typeof value}`;
}
