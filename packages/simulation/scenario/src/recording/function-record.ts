// What the operations of one function did in one region. Mutable; written during the load, and read once by the report.
import type { Region } from "@kvorum/base";
import type { FunctionException } from "@kvorum/report";
import { EXCEPTION_KINDS_MAX } from "../limits.ts";

/** One run of the function. Times are on the run's clock. */
export class FunctionOperation {
  readonly intendedAtMs: number;
  /** An exception after the function has returned, such as that of a write which it did not await, still fails it. */
  outcome: "running" | "succeeded" | "failed" = "running";
  durationMs = 0;
  /** To the primary region, before it returned. */
  roundTrips = 0;
  hasFailedCall = false;
  /** Of the latest call that failed. */
  failedCallPlace: string | null = null;

  constructor(intendedAtMs: number) {
    this.intendedAtMs = intendedAtMs;
  }

  end(atMs: number, outcome: "succeeded" | "failed"): void {
    if (this.outcome === "running") {
      this.durationMs = atMs - this.intendedAtMs;
    }
    this.outcome = this.outcome === "failed" ? "failed" : outcome;
  }
}

interface CallResult {
  readonly isToPrimary: boolean;
  readonly hasFailed: boolean;
  /** Of an acknowledged commit. */
  readonly versionstamp: string | null;
  readonly place: string | null;
}

type Exception = Omit<FunctionException, "firstAtMs" | "count">;

const OTHERS = { kind: "other", text: "exceptions of other kinds", place: null, isAssertion: false };

export class FunctionRecord {
  readonly name: string;
  readonly region: Region;
  readonly operations: FunctionOperation[] = [];
  /** The acknowledged commits by versionstamp, in the order of their acknowledgement. */
  readonly commits = new Map<string, { readonly operation: FunctionOperation; readonly place: string | null }>();
  #calls = 0;
  readonly #exceptions = new Map<string, FunctionException>();

  constructor(name: string, region: Region) {
    this.name = name;
    this.region = region;
  }

  get calls(): number {
    return this.#calls;
  }

  /** The first of each kind and place, in the order in which they occurred. */
  get exceptions(): readonly FunctionException[] {
    return [...this.#exceptions.values()];
  }

  begin(intendedAtMs: number): FunctionOperation {
    const operation = new FunctionOperation(intendedAtMs);
    this.operations.push(operation);
    return operation;
  }

  addCall(operation: FunctionOperation, { isToPrimary, hasFailed, versionstamp, place }: CallResult): void {
    this.#calls += 1;
    operation.hasFailedCall ||= hasFailed;
    operation.roundTrips += isToPrimary && operation.outcome === "running" ? 1 : 0;
    if (hasFailed) {
      operation.failedCallPlace = place;
    }
    if (versionstamp !== null) {
      this.commits.set(versionstamp, { operation, place });
    }
  }

  /** Outside the recorded phases only an assertion counts. @param when.atMs since the start of the load */
  addException(exception: Exception, when: { readonly atMs: number; readonly isRecorded: boolean }): void {
    if (!when.isRecorded && !exception.isAssertion) {
      return;
    }
    const own = `${exception.kind} ${exception.place}`;
    // An assertion decides the verdict, so it is never merged with the others.
    const fits = exception.isAssertion || this.#exceptions.has(own) || this.#exceptions.size < EXCEPTION_KINDS_MAX;
    const key = fits ? own : "";
    const first = this.#exceptions.get(key) ?? { ...(fits ? exception : OTHERS), firstAtMs: when.atMs, count: 0 };
    this.#exceptions.set(key, { ...first, count: first.count + 1 });
  }
}
