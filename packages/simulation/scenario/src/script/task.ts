// A task is a script's code that runs for one purpose: its play, one operation of a function workload, or one measurement.
// Whatever that code starts, also asynchronously, belongs to the task.
import type { ErrorCode, Region } from "@kvorum/base";
import type { HandleRouter } from "@kvorum/sim-cluster/routing";
import type { OperationKind } from "../recording/operation-kind.ts";

export interface Task {
  /** Once it is aborted, the task's timers on virtual time no longer fire. */
  readonly ended: AbortSignal;
  /** Receives what the task throws outside its own promise, such as in a timer. */
  readonly fail: (thrown: unknown) => void;
  readonly calls: CallSink;
}

/** Decides how the calls of a task count. */
export interface CallSink {
  started?(): void;
  ended(call: Call): void;
}

/** A read, a batch of a list, or a commit, including the SDK's retries. Times are on the run's clock. */
export interface Call {
  readonly region: Region;
  readonly kind: OperationKind;
  /** The kind of read that a list makes; otherwise equal to `kind`. */
  readonly levelKind: OperationKind;
  readonly intendedAtMs: number;
  readonly endedAtMs: number;
  /** Null if it succeeded. A commit whose check failed has succeeded. */
  readonly code: ErrorCode | null;
  /** Null if only the leader can serve it. Otherwise the region that did. */
  readonly servedIn: Region | null;
  /** Of an acknowledged commit; otherwise null. */
  readonly versionstamp: string | null;
  /** The `file:line` of such a commit or of a failed call, if the client captures call sites. Formatting it for all calls would be slow. */
  readonly place: string | null;
}

export interface DescribedException {
  /** Exceptions of one kind at one place are reported together. */
  readonly kind: string;
  /** One line. */
  readonly text: string;
  /** The innermost `file:line` in the user's files, or else in a library. */
  readonly place: string | null;
  readonly isAssertion: boolean;
}

export interface ScriptHost {
  /** Where the handles of Deno.openKv() send their calls. */
  readonly router: HandleRouter;
  currentTask(): Task | undefined;
  run<T>(task: Task, work: () => T): T;
  describe(thrown: unknown): DescribedException;
  /**
   * Records that the run is resuming the script's code, because a call has ended or an operation is due. Virtual timers record this
   * themselves.
   */
  wake(): void;
  /** Whether the calling code continues after a wait that virtual time does not know, such as for a file. Never in a live run. */
  hasWaitedOutside(): boolean;
}

/** As a failed check shows it. */
export function exceptionText({ place, text }: Pick<DescribedException, "place" | "text">): string {
  return place === null ? text : `${place}: ${text}`;
}
