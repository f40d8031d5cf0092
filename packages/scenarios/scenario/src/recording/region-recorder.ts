// What the clients of one region saw. Mutable, written by the run, read once by the report and often by the progress view.
import type { ErrorCode, Region } from "@kvorum/base";
import { DurationHistogram, type OperationKind } from "@kvorum/measurements";
import { PROBE_TIMEOUT_MS } from "../limits.ts";

export class RegionRecorder {
  readonly region: Region;
  readonly latency: Readonly<Record<OperationKind, DurationHistogram>> = {
    write: new DurationHistogram(),
    strongRead: new DurationHistogram(),
    sessionRead: new DurationHistogram(),
    boundedRead: new DurationHistogram(),
    eventualRead: new DurationHistogram(),
    list: new DurationHistogram(),
    transaction: new DurationHistogram(),
    queueDelivery: new DurationHistogram(),
    watch: new DurationHistogram(),
  };
  /** The duration that each failed operation counts with. */
  readonly failedAfterMs = new Map<OperationKind, number[]>();
  readonly timeToVisible = new DurationHistogram();
  /** How long each probe that was never seen here had been waited for. */
  readonly neverVisibleAfterMs: number[] = [];
  /** Of the calls that are not operations themselves. */
  readonly callErrors = new Map<ErrorCode, number>();
  readonly #errors = new Map<ErrorCode, number>();
  #succeeded = 0;
  #failed = 0;
  #probesUnseen = 0;

  constructor(region: Region) {
    this.region = region;
  }

  get succeeded(): number {
    return this.#succeeded;
  }

  get failed(): number {
    return this.#failed;
  }

  /** Probes that no reader of this region saw in time. */
  get probesUnseen(): number {
    return this.#probesUnseen;
  }

  /** Failed operations by error code. */
  get errors(): Readonly<Record<string, number>> {
    return Object.fromEntries([...this.#errors].sort(([a], [b]) => (a < b ? -1 : 1)));
  }

  recordLatency(kind: OperationKind, durationMs: number, hasFailed: boolean): void {
    if (hasFailed) {
      this.failedAfterMs.getOrInsertComputed(kind, () => []).push(durationMs);
    } else {
      this.latency[kind].record(durationMs);
    }
  }

  /** @param code null if it succeeded */
  countOperation(code: ErrorCode | null, by: number): void {
    if (code === null) {
      this.#succeeded += by;
    } else {
      this.#failed += by;
      this.#errors.set(code, (this.#errors.get(code) ?? 0) + by);
    }
  }

  recordProbe(waitedMs: number, isVisible: boolean, delayMs: number): void {
    this.#probesUnseen += isVisible && waitedMs < PROBE_TIMEOUT_MS + delayMs ? 0 : 1;
    if (isVisible) {
      this.timeToVisible.record(waitedMs);
    } else {
      this.neverVisibleAfterMs.push(waitedMs);
    }
  }
}
