// The samples that a play did not take because it was waiting for a slow call (coordinated omission).
import type { Region } from "@kvorum/base";
import type { OperationKind } from "@kvorum/measurements";

/** The operations of one kind that a play omitted during one stall: one after each `everyMs`. Times are on the run's clock. */
export interface Omission {
  readonly region: Region;
  readonly kind: OperationKind;
  readonly fromMs: number;
  /** Each would have lasted until then. */
  readonly toMs: number;
  readonly everyMs: number;
  /** Whether the call that the play waited for failed. */
  readonly hasFailed: boolean;
}

/** The due time and the duration of each omitted operation. */
export function* omittedSamplesOf({
  fromMs,
  toMs,
  everyMs,
}: Omission): Generator<{ atMs: number; durationMs: number }> {
  for (let atMs = fromMs + everyMs; atMs < toMs; atMs += everyMs) {
    yield { atMs, durationMs: toMs - atMs };
  }
}
