// Runs queue handlers and cron jobs, each attempt as a task of its own, and records them like the operations of a function.
// A message, or one scheduled time of a cron job, is one operation, whose result is that of its last attempt.
import { counted, formatDuration, type Region } from "@kvorum/base";
import type { ClusterClock } from "@kvorum/cluster";
import type { FaultRow } from "@kvorum/report";
import type { RunRecorder } from "@kvorum/scenario/internals";
import {
  type CallSink,
  type DescribedException,
  describeException,
  type ScriptHost,
  type Task,
} from "@kvorum/script-host";
import { allowForDelay, longestDelayMsOf, type Topology } from "@kvorum/wan";
import { type FunctionOperation, FunctionRecord } from "./function-record.ts";
import { FUNCTION_GRACE_MS, JOB_DELAYED_RETRY_MS_MAX, QUEUE_IDLE_MS } from "./limits.ts";

/** How long a run waits for the retry of a failed job after the load. It covers the first three of the default backoff schedule. */
const JOB_RETRY_MS = 6_000;

export interface JobRunnerOptions {
  readonly clock: ClusterClock;
  readonly recorder: RunRecorder;
  readonly host: ScriptHost;
  readonly topology: Topology;
  readonly primaryRegion: () => Region;
  /** Those injected so far. */
  readonly faults: () => readonly FaultRow[];
}

/** An attempt is overdue, which counts as a failure, if the run ends while it has exceeded its time limit. */
export type AttemptResult = "succeeded" | "failed" | "overdue";

export interface Job {
  /** Of its row. */
  readonly name: string;
  readonly region: Region;
  /** Equal for all attempts. */
  readonly id: unknown;
  /** The pause after each failed attempt. It is asked for late, since a message may arrive before its commit is acknowledged. */
  readonly backoffMs: () => readonly number[];
  /** Gets the calls, a failed assertion, and what the job throws outside its own promise. */
  readonly owner: Task;
  /** Gets the result of this attempt, unless the end of the run cuts it off. */
  readonly onResult?: (result: AttemptResult) => void;
}

interface Attempt extends Pick<Job, "onResult"> {
  readonly record: FunctionRecord;
  readonly operation: FunctionOperation;
}

/** The last attempt of a job that has not succeeded. */
interface Failure extends Attempt, Pick<Job, "backoffMs"> {
  readonly exception: DescribedException;
  readonly attempts: number;
  readonly firstAttemptAtMs: number;
  readonly failedAtMs: number;
}

export class JobRunner {
  readonly #options: JobRunnerOptions;
  readonly #records = new Map<string, FunctionRecord>();
  readonly #running = new Set<Attempt>();
  /** By id. A retry replaces the attempt. */
  readonly #failed = new Map<unknown, Failure>();
  #lastFailureAtMs = -Infinity;
  #isFinished = false;
  #missedRetries = 0;

  constructor(options: JobRunnerOptions) {
    this.#options = options;
  }

  /** One per name and region in which an operation ended. Complete after `finish`. */
  get records(): readonly FunctionRecord[] {
    return [...this.#records.values()].filter(({ operations }) => operations.some((it) => it.outcome !== "running"));
  }

  get hasStarted(): boolean {
    return this.#records.size > 0;
  }

  /** Whether a job has failed so recently that its retry may still be due. */
  get awaitsRetry(): boolean {
    return this.#failed.size > 0 && this.#options.clock.nowMs() < this.#lastFailureAtMs + JOB_RETRY_MS;
  }

  /** Whether a job may have failed because of a deliberate delay, and has a retry that is worth the wait. */
  get awaitsDelayedRetry(): boolean {
    return this.#delayedRetryPausesMs().some((pauseMs) => pauseMs <= JOB_DELAYED_RETRY_MS_MAX);
  }

  /** Complete after `finish`. */
  get warnings(): readonly string[] {
    return this.#missedRetries === 0 ? [] : [missedRetriesWarning(this.#missedRetries)];
  }

  /** @throws whatever `work` throws, which asks for a retry */
  async run(job: Job, work: () => unknown): Promise<void> {
    const { name, region, owner, onResult } = job;
    const { clock, host, primaryRegion } = this.#options;
    const record = this.#records.getOrInsertComputed(`${name} ${region}`, () => new FunctionRecord(name, region));
    const attempt = { record, operation: record.begin(clock.nowMs()), ...(onResult && { onResult }) };
    const calls: CallSink = {
      pollEnded: (code) => {
        attempt.operation.pollErrorCode = code;
      },
      failed: (call) => attempt.operation.addFailedCall(call),
      ended: (call) => {
        owner.calls.ended(call);
        record.addCall(attempt.operation, call, primaryRegion());
      },
    };
    const task: Task = { ended: owner.ended, fail: owner.fail, calls };
    this.#running.add(attempt);
    host.waits?.markRunning(task);
    try {
      await host.run(task, work);
      this.#end(job, attempt, null);
    } catch (thrown) {
      const exception = describeException(thrown);
      this.#end(job, attempt, exception);
      if (exception.isAssertion) {
        owner.fail(thrown);
      }
      throw thrown;
    }
  }

  /** Call it when the run sends no further calls. An attempt that the end cuts off has no result. */
  finish(): void {
    const { clock, recorder, topology } = this.#options;
    const graceMs = allowForDelay(FUNCTION_GRACE_MS, topology.regions);
    const text = `it had not returned after ${formatDuration(graceMs)}`;
    const overdue = [...this.#running].filter((it) => it.operation.intendedAtMs <= clock.nowMs() - graceMs);
    for (const attempt of overdue) {
      this.#end({ id: attempt, backoffMs: () => [] }, attempt, {
        kind: "overdue",
        text,
        place: null,
        isAssertion: false,
      });
    }
    this.#missedRetries = this.#delayedRetryPausesMs().length;
    this.#isFinished = true;
    for (const { record, operation, exception } of this.#failed.values()) {
      const placed = { ...exception, place: exception.place ?? operation.failedCallPlace };
      record.addException(placed, { atMs: operation.intendedAtMs - recorder.originAtMs, isRecorded: true });
      operation.exception = exception.isAssertion ? null : placed;
    }
  }

  /** The backoffs that are running, of the jobs whose last attempt began while a delay or a lag fault could still hide their data. */
  #delayedRetryPausesMs(): readonly number[] {
    const { clock, topology, recorder, faults } = this.#options;
    const delayMs = Math.max(longestDelayMsOf(topology), recorder.longestDelayMs);
    const lags = faults().filter(({ kind, failure }) => kind === "lag" && failure === null);
    return [...this.#failed.values()].flatMap(({ operation, backoffMs, attempts, firstAttemptAtMs, failedAtMs }) => {
      const pauseMs = backoffMs()[attempts - 1];
      const isDue = pauseMs !== undefined && clock.nowMs() < failedAtMs + pauseMs + QUEUE_IDLE_MS;
      const isDelayed = delayMs > 0 && operation.intendedAtMs < firstAttemptAtMs + delayMs + QUEUE_IDLE_MS;
      const isLagged = lags.some(
        ({ atMs, endedAtMs }) =>
          recorder.originAtMs + atMs <= failedAtMs &&
          operation.intendedAtMs < recorder.originAtMs + (endedAtMs ?? Infinity) + QUEUE_IDLE_MS,
      );
      return isDue && (isDelayed || isLagged) ? pauseMs : [];
    });
  }

  #end({ id, backoffMs }: Pick<Job, "id" | "backoffMs">, attempt: Attempt, exception: DescribedException | null): void {
    if (this.#isFinished) {
      return;
    }
    const nowMs = this.#options.clock.nowMs();
    const previous = this.#failed.get(id);
    previous?.record.remove(previous.operation);
    this.#running.delete(attempt);
    this.#failed.delete(id);
    const outcome = exception === null ? "succeeded" : "failed";
    attempt.operation.end(nowMs, outcome);
    attempt.onResult?.(exception?.kind === "overdue" ? "overdue" : outcome);
    if (exception !== null) {
      this.#failed.set(id, {
        ...attempt,
        exception,
        backoffMs,
        attempts: (previous?.attempts ?? 0) + 1,
        firstAttemptAtMs: previous?.firstAttemptAtMs ?? attempt.operation.intendedAtMs,
        failedAtMs: nowMs,
      });
      this.#lastFailureAtMs = nowMs;
    }
  }
}

function missedRetriesWarning(jobs: number): string {
  return `The run ended before the retries of ${counted(jobs, "job")} that may have failed because of a deliberate delay, so the results and a teardown may have missed their work.`;
}
