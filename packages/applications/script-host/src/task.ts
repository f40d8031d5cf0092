// A task is a script's code that runs for one purpose: its play, one operation of a function workload, or one measurement.
// Whatever that code starts, also asynchronously, belongs to the task.
import type { ErrorCode, Region } from "@kvorum/base";
import type { Operation } from "@kvorum/kv";
import type { OperationKind } from "@kvorum/measurements";
import type { KvCall } from "@kvorum/sdk";
import type { DescribedException } from "./describe-exception.ts";
import type { TaskRequests } from "./task-requests.ts";

export interface Task {
  /** Once it is aborted, the task's timers on virtual time no longer fire. */
  readonly ended: AbortSignal;
  /** Receives what the task throws outside its own promise, such as in a timer. */
  readonly fail: (thrown: unknown) => void;
  readonly calls: CallSink;
  /** Absent for background code, whose requests count with the play's. */
  readonly requests?: TaskRequests;
  /** Absent if its requests count for no route. @param name such as `GET /notes/7` */
  readonly measureRequest?: (name: string, copy: { readonly region: string }) => RequestMeter;
  /** Keeps its latency out of the results, since it includes a real wait. @returns whether it was being measured */
  readonly discard?: (wait: RealWait) => boolean;
  /** It is the top of an application's modules, and what that starts. */
  readonly isApplication?: boolean;
}

/** Measures one request of app.fetch. A redirect that is followed is another request, as it is for the server. */
export interface RequestMeter {
  callStarted(operation: Extract<Operation, { readonly kind: "read" | "commit" }>, call: KvCall): void;
  callEnded(call: Call): void;
  /** Not for a redirect that is followed. */
  responded(status: number): void;
  /** The first result counts, and no call after it. */
  end(outcome: "succeeded" | "failed"): void;
}

/** A wait for something that virtual time does not know, such as a socket. */
export type RealWait = Pick<DescribedException, "place" | "text">;

/** Decides how the calls of a task count. */
export interface CallSink {
  started?(): void;
  /** The task uses the cluster in a way that is not recorded as a call, such as a watch. */
  polled?(): void;
  /** Such a poll has ended. @param code null unless the cluster failed it, in which case the SDK polls again */
  pollEnded?(code: ErrorCode | null): void;
  /** The cluster fails a read or a commit, also one that the SDK makes on its own and that `ended` does not get. */
  failed?(call: FailedCall): void;
  /** The task calls a private ":memory:" store, which is not recorded either. */
  calledPrivateStore?(): void;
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
  /** It is a commit whose check failed. */
  readonly isConflict?: boolean;
  /** Of a bounded read. */
  readonly maxStalenessMs?: number;
  /** It is the result of a stage.measure(). */
  readonly isMeasured?: boolean;
  /** Of an acknowledged commit; otherwise null. */
  readonly versionstamp: string | null;
  /** The `file:line` of such a commit or of a failed call, if the client captures call sites. Formatting it for all calls would be slow. */
  readonly place: string | null;
}

/** A call that the cluster failed, or that its caller cancelled. Times are on the run's clock. */
export interface FailedCall extends Pick<Call, "endedAtMs" | "place"> {
  readonly code: ErrorCode;
  readonly sentAtMs: number;
}

/** As a failed check shows it. */
export function exceptionText({ place, text }: Pick<DescribedException, "place" | "text">): string {
  return place === null ? text : `${place}: ${text}`;
}
