// Runs the operations of all function workloads, each as a task of its own, and records how each ended.
import { type ErrorCode, formatDuration, isTransient, KvorumError, type Region } from "@kvorum/base";
import type { ClusterClock, ClusterKv } from "@kvorum/cluster";
import { HANDLE_ROUTER, type Route } from "@kvorum/host";
import type { ScriptApps } from "@kvorum/scenario";
import type { ClientRequest, Expectation, FunctionClient, FunctionPort, RunRecorder } from "@kvorum/scenario/internals";
import { IN_FLIGHT_MAX } from "@kvorum/scenario/internals";
import {
  type ApplicationCopy,
  type CallSink,
  type DescribedException,
  describeException,
  type RealWait,
  type ScriptHost,
  type Task,
  TaskRequests,
} from "@kvorum/script-host";
import { type FunctionOperation, FunctionRecord } from "./function-record.ts";
import { RouteRecorder } from "./route-recorder.ts";
import { scriptAppsOf } from "./script-apps.ts";

export interface FunctionRunnerOptions {
  readonly clock: ClusterClock;
  readonly recorder: RunRecorder;
  readonly host: ScriptHost;
  readonly calls: CallSink;
  /** Aborted when the load has ended. */
  readonly ended: AbortSignal;
  readonly open: (request: ClientRequest) => Promise<{ kv: () => ClusterKv; route: Route }>;
  /** Empty without an application. */
  readonly copies: ReadonlyMap<string, ApplicationCopy>;
  readonly primaryRegion: () => Region;
  readonly expectations: readonly Expectation[];
  /** For what an operation throws outside its own promise. */
  readonly onUncaught: (exception: DescribedException) => void;
}

const REFUSED: DescribedException = {
  kind: "refused",
  text: `it was not started, since ${IN_FLIGHT_MAX.toLocaleString("en-US")} were still running`,
  place: null,
  isAssertion: false,
};

export class FunctionRunner implements FunctionPort {
  readonly routes: RouteRecorder;
  readonly #options: FunctionRunnerOptions;
  readonly #records = new Map<string, FunctionRecord>();
  /** Each ends its operation: as failed with this exception, or without a result. */
  readonly #running = new Set<(exception: DescribedException | null) => void>();

  constructor(options: FunctionRunnerOptions) {
    this.#options = options;
    this.routes = new RouteRecorder(options);
  }

  /** One per name and region, in the order of the workloads. */
  get records(): readonly FunctionRecord[] {
    return [...this.#records.values()];
  }

  async openClient(request: ClientRequest): Promise<FunctionClient> {
    const key = `${request.name} ${request.region}`;
    const record = this.#records.getOrInsertComputed(key, () => new FunctionRecord(request.name, request.region));
    const { kv, route } = await this.#options.open(request);
    return {
      run: (intendedAtMs, work) =>
        HANDLE_ROUTER.run(route, () => this.#run(record, intendedAtMs, (apps) => work(kv(), apps))),
      refuse: (intendedAtMs) => {
        const operation = record.begin(intendedAtMs);
        operation.errorCode = "resource_exhausted";
        this.#fail(record, operation, REFUSED);
      },
    };
  }

  /**
   * Fails the operations that are still running `graceMs` after the last phase. A function that retries forever would otherwise keep the load from
   * ending, and with it the fault that it waits for. If the signal is aborted first, they end without a result.
   */
  async endOverdue(
    { endAtMs, graceMs }: Readonly<Record<"endAtMs" | "graceMs", number>>,
    signal: AbortSignal,
  ): Promise<void> {
    await this.#options.clock.sleepUntil(endAtMs + graceMs, signal);
    const text = `it had not returned ${formatDuration(graceMs)} after the last phase`;
    for (const end of this.#running) {
      end(signal.aborted ? null : { kind: "overdue", text, place: null, isAssertion: false });
    }
  }

  /**
   * A function without a call on the cluster is usually a mistake. It is not if the application's store is on the cluster, and
   * its server answers every request with a status of 2xx, as for a static page; or if a private store answers it, as a cache does.
   */
  acceptServedFunctions(): void {
    const { host, copies } = this.#options;
    for (const [name, records] of Map.groupBy(this.records, (record) => record.name)) {
      const statuses = records.flatMap(({ operations }) => operations.flatMap((operation) => operation.statuses));
      const isAnswered =
        (statuses.length > 0 && copies.size > 0) || records.some((record) => record.hasUsedPrivateStore);
      const isServed = isAnswered && statuses.every((status) => Math.floor(status / 100) === 2);
      if (isServed && !host.stores.isEmpty && !records.some((record) => record.hasUsedCluster)) {
        host.warnings.add(`The requests of ${name} made no call on the cluster, so their results do not depend on it.`);
        for (const record of records) {
          record.hasUsedCluster = true;
        }
      }
    }
  }

  async #run(record: FunctionRecord, intendedAtMs: number, work: (apps: ScriptApps) => unknown): Promise<void> {
    const { clock, host, ended, copies, recorder, primaryRegion, onUncaught } = this.#options;
    const copy = copies.get(record.region);
    const operation = record.begin(intendedAtMs);
    const { promise, resolve } = Promise.withResolvers<void>();
    const end = (exception: DescribedException | null): void => {
      const isOverdue = exception?.kind === "overdue";
      if (isOverdue) {
        host.waits?.checkOvertaken(task);
      }
      this.#running.delete(end);
      if (exception !== null && !(isOverdue && operation.outcome === "failed")) {
        const isFirst = operation.outcome !== "failed";
        const placed = this.#fail(record, operation, exception);
        if (isFirst && !hasCrashed && !exception.isAssertion) {
          operation.exception = placed;
        }
      }
      resolve();
    };
    const discard = (wait: RealWait): boolean => {
      if (operation.outcome === "running") {
        this.#fail(record, operation, { ...wait, kind: "real wait", isAssertion: false });
      }
      return this.#running.has(end);
    };
    const onThrow = (thrown: unknown): void => {
      const exception = describeException(thrown);
      operation.addCallError(findClusterFailure(thrown), clock.nowMs());
      // What the function makes of a failed request, such as an error of JSON.parse, would hide the cause.
      const { failures } = requests;
      const cause =
        failures.find(({ isAssertion }) => isAssertion) ?? (exception.isAssertion ? undefined : failures[0]);
      // An exit has already failed the operation when its error arrives here.
      end(hasCrashed && !exception.isAssertion ? null : (cause ?? exception));
    };
    let hasCrashed = false;
    const fail = (thrown: unknown): void => {
      hasCrashed = true;
      const exception = describeException(thrown);
      onUncaught(exception);
      end(exception);
    };
    const calls: CallSink = {
      polled: () => {
        record.hasUsedCluster = true;
      },
      pollEnded: (code) => {
        operation.pollErrorCode = code;
      },
      failed: (call) => record.addFailedCall(operation, call),
      calledPrivateStore: () => {
        record.hasUsedPrivateStore = true;
      },
      ended: (call) => {
        this.#options.calls.ended(call);
        record.addCall(operation, call, primaryRegion());
      },
    };
    const requests = new TaskRequests(end);
    operation.statuses = requests.statuses;
    operation.redirects = requests.redirects;
    const task: Task = { ended, fail, discard, calls, requests, measureRequest: this.routes.meterFor(operation) };
    const onReturn = (failure: DescribedException | null): void => {
      if (operation.outcome !== "running") {
        end(failure?.isAssertion ? failure : null);
      } else if (failure !== null) {
        end(failure);
      } else {
        const endedAtMs = clock.nowMs();
        operation.end(endedAtMs, "succeeded");
        recorder.record({ region: record.region, kind: null, intendedAtMs, endedAtMs, code: null, operations: 1 });
        end(null);
      }
    };
    this.#running.add(end);
    await host.waits?.resume(task);
    host
      .run(
        task,
        async () => await requests.finish(await requirePromise(work(scriptAppsOf(copies, record.region)))),
        copy,
      )
      .finally(() => host.waits?.check(task, () => `the end of ${record.name}`))
      .then(onReturn, onThrow);
    await promise;
  }

  /** @returns the exception with its place */
  #fail(record: FunctionRecord, operation: FunctionOperation, exception: DescribedException): DescribedException {
    const { clock, recorder } = this.#options;
    const { intendedAtMs, outcome } = operation;
    const endedAtMs = clock.nowMs();
    const sample = { region: record.region, kind: null, intendedAtMs, endedAtMs };
    operation.end(endedAtMs, "failed");
    if (outcome === "succeeded") {
      recorder.record({ ...sample, endedAtMs: intendedAtMs + operation.durationMs, code: null, operations: -1 });
    }
    if (outcome !== "failed") {
      recorder.failed(sample, operation.errorCode ?? "function_failed");
    }
    // The error of a list's batch has no frame of the application.
    const placed = { ...exception, place: exception.place ?? operation.failedCallPlace };
    record.addException(placed, {
      atMs: intendedAtMs - recorder.originAtMs,
      isRecorded: recorder.isRecorded(intendedAtMs),
    });
    return placed;
  }
}

/** Another operation may have made the call that failed, as when both await one cached promise. */
function findClusterFailure(thrown: unknown): ErrorCode | null {
  return thrown instanceof KvorumError && isTransient(thrown.code) ? thrown.code : null;
}

/** A function that starts a call and returns nothing would measure 0 ms. */
function requirePromise(result: unknown): unknown {
  if (typeof (result as Partial<PromiseLike<unknown>> | undefined)?.then !== "function") {
    throw new TypeError("the function returned no promise; make it async, and await its calls");
  }
  return result;
}
