// What the operations of one function did in one region. Mutable; written during the load, and read once by the report.

import type { ErrorCode, Region } from "@kvorum/base";
import { type FunctionException, groupExceptions } from "@kvorum/report";
import { INVALID_CALL } from "@kvorum/scenario/internals";
import type { DescribedException, FailedCall, FollowedRedirects } from "@kvorum/script-host";
import { EXCEPTION_KINDS_MAX } from "./limits.ts";

/** The most calls of which each began after the previous one had ended. Calls are added in the order of their ends. */
export class CallChain {
  length = 0;
  #endedAtMs = -Infinity;

  add({ intendedAtMs, endedAtMs }: CallResult): void {
    if (intendedAtMs >= this.#endedAtMs) {
      this.length += 1;
      this.#endedAtMs = endedAtMs;
    }
  }
}

/** One run of the function. Times are on the run's clock. */
export class FunctionOperation {
  readonly intendedAtMs: number;
  /** An exception after the function has returned, such as that of a write which it did not await, still fails it. */
  outcome: "running" | "succeeded" | "failed" = "running";
  /** When it returned or first failed. */
  endedAtMs: number;
  /** To the primary region, before it returned. */
  roundTrips = 0;
  /** Of all its calls, of those that only the leader serves, and of those together with bounded reads. */
  readonly chains = { all: new CallChain(), strong: new CallChain(), strongOrBounded: new CallChain() };
  /** The tightest bound of its bounded reads. */
  maxStalenessMs: number | null = null;
  /** Those that were acknowledged or had a conflict. */
  commits = 0;
  conflicts = 0;
  /** Of its final responses. */
  statuses: readonly number[] = [];
  redirects: readonly FollowedRedirects[] = [];
  /** Of the latest call that the cluster failed, or the reason why the operation was not started. */
  errorCode: ErrorCode | null = null;
  /** Of the latest poll of a watch, if it failed. The SDK retries it, so it explains only a failure that occurs meanwhile. */
  pollErrorCode: ErrorCode | null = null;
  /** Those that may explain its failure. */
  readonly failedCalls: FailedCall[] = [];
  /** Of the latest call that failed. */
  failedCallPlace: string | null = null;
  /** Why it failed; null if it has not, or if that has a check of its own, as an assertion and an uncaught error do. */
  exception: DescribedException | null = null;

  constructor(intendedAtMs: number) {
    this.intendedAtMs = intendedAtMs;
    this.endedAtMs = intendedAtMs;
  }

  get durationMs(): number {
    return this.endedAtMs - this.intendedAtMs;
  }

  addToChains(call: CallResult): void {
    this.chains.all.add(call);
    if (call.maxStalenessMs !== undefined) {
      this.maxStalenessMs = Math.min(this.maxStalenessMs ?? Infinity, call.maxStalenessMs);
      this.chains.strongOrBounded.add(call);
    } else if (call.servedIn === null) {
      this.chains.strong.add(call);
      this.chains.strongOrBounded.add(call);
    }
  }

  addFailedCall(call: FailedCall): void {
    this.errorCode = call.code;
    this.failedCalls.push(call);
  }

  /** For a call of which only the error is known, so that it may have been sent at any time since the operation began. */
  addCallError(code: ErrorCode | null, atMs: number): void {
    if (code !== null && !this.failedCalls.some((call) => call.code === code)) {
      this.failedCalls.push({ code, place: null, sentAtMs: this.intendedAtMs, endedAtMs: atMs });
    }
    this.errorCode ??= code;
  }

  end(atMs: number, outcome: "succeeded" | "failed"): void {
    if (this.outcome === "running") {
      this.endedAtMs = atMs;
    }
    if (outcome === "failed") {
      this.addCallError(this.pollErrorCode, atMs);
    }
    this.outcome = this.outcome === "failed" ? "failed" : outcome;
  }
}

/** An operation that failed, unless that has a check of its own. Times are on the run's clock. */
export interface OperationFailure {
  readonly region: Region;
  readonly intendedAtMs: number;
  readonly endedAtMs: number;
  /** Those that may explain it. */
  readonly failedCalls: readonly FailedCall[];
  readonly exception: DescribedException;
  /** Its statuses of 500 or more. */
  readonly serverErrors: readonly number[];
}

interface CallResult {
  readonly region: Region;
  readonly intendedAtMs: number;
  readonly endedAtMs: number;
  /** Null if only the leader can serve it. */
  readonly servedIn: Region | null;
  readonly code: ErrorCode | null;
  readonly isConflict?: boolean;
  readonly maxStalenessMs?: number;
  /** Of an acknowledged commit. */
  readonly versionstamp: string | null;
  readonly place: string | null;
}

/** Inside the primary region, a weaker read is answered there only because that is nearest. */
export function isToPrimary({ region, servedIn }: CallResult, primaryRegion: Region): boolean {
  return servedIn === null || (servedIn !== region && servedIn === primaryRegion);
}

type Exception = Omit<FunctionException, "firstAtMs" | "count" | "hasOtherTexts">;

const OTHERS = { kind: "other", text: "exceptions of other kinds", place: null, isAssertion: false };

export class FunctionRecord {
  readonly name: string;
  readonly region: Region;
  readonly operations: FunctionOperation[] = [];
  /** The acknowledged commits by versionstamp, in the order of their acknowledgement. */
  readonly commits = new Map<string, { readonly operation: FunctionOperation; readonly place: string | null }>();
  /** When the operations with a failed assertion were due, since the start of the load. */
  readonly assertionTimesMs: number[] = [];
  hasUsedCluster = false;
  hasUsedPrivateStore = false;
  /** By kind, place and message. */
  readonly #exceptions = new Map<string, FunctionException>();
  readonly #kindsAndPlaces = new Set<string>();

  constructor(name: string, region: Region) {
    this.name = name;
    this.region = region;
  }

  /** In the order of their first occurrence. */
  get exceptions(): readonly FunctionException[] {
    return groupExceptions([...this.#exceptions.values()]).map(({ total }) => total);
  }

  /** A cancelled call has no latency, so it is never passed to `addCall`. */
  addFailedCall(operation: FunctionOperation, call: FailedCall): void {
    this.hasUsedCluster = true;
    operation.addFailedCall(call);
  }

  get failures(): readonly OperationFailure[] {
    return this.operations.flatMap(({ intendedAtMs, endedAtMs, exception, errorCode, failedCalls, statuses }) =>
      exception === null
        ? []
        : {
            region: this.region,
            intendedAtMs,
            endedAtMs,
            // An invalid commit clears the code: no earlier call explains it.
            failedCalls: errorCode === null ? [] : failedCalls,
            exception,
            serverErrors: statuses.filter((it) => it >= 500),
          },
    );
  }

  begin(intendedAtMs: number): FunctionOperation {
    const operation = new FunctionOperation(intendedAtMs);
    this.operations.push(operation);
    return operation;
  }

  /** For an attempt that a retry has replaced. */
  remove(operation: FunctionOperation): void {
    this.operations.splice(this.operations.lastIndexOf(operation), 1);
  }

  addCall(operation: FunctionOperation, call: CallResult, primaryRegion: Region): void {
    const { code, versionstamp, place, isConflict = false } = call;
    this.hasUsedCluster = true;
    operation.commits += Number(isConflict || versionstamp !== null);
    operation.conflicts += Number(isConflict);
    if (operation.outcome === "running") {
      operation.roundTrips += Number(isToPrimary(call, primaryRegion));
      operation.addToChains(call);
    }
    if (code !== null) {
      operation.errorCode = code === INVALID_CALL ? null : code;
      operation.failedCallPlace = place;
    }
    if (versionstamp !== null) {
      this.commits.set(versionstamp, { operation, place });
    }
  }

  /** Outside the recorded phases only an assertion counts. @param when.atMs since the start of the load */
  addException(exception: Exception, when: { readonly atMs: number; readonly isRecorded: boolean }): void {
    if (exception.isAssertion) {
      this.assertionTimesMs.push(when.atMs);
    } else if (!when.isRecorded) {
      return;
    }
    const own = `${exception.kind} ${exception.place}`;
    // An assertion decides the verdict, so it is never merged with the others.
    const fits =
      exception.isAssertion || this.#kindsAndPlaces.has(own) || this.#kindsAndPlaces.size < EXCEPTION_KINDS_MAX;
    if (fits) {
      this.#kindsAndPlaces.add(own);
    }
    const key = fits ? `${own} ${exception.text}` : "";
    const first = this.#exceptions.get(key) ?? { ...(fits ? exception : OTHERS), firstAtMs: when.atMs, count: 0 };
    this.#exceptions.set(key, { ...first, count: first.count + 1 });
  }
}
