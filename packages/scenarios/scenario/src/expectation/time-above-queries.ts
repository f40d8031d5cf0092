// Turns the expectations on `timeAboveMs` into queries, with their defaults and phases resolved.
import { findDurationMs } from "@kvorum/base";
import { OPERATION_KINDS } from "@kvorum/measurements";
import { PERCENTILE_SHARES, PERCENTILES } from "@kvorum/report";
import { TIME_ABOVE_INTERVAL_MS } from "../limits.ts";
import type { RecordedPhase } from "../recording/run-recorder.ts";
import type { Quantity, TimeAboveQuery } from "../recording/time-above-query.ts";
import type { Expectation, TimeAboveExpectation } from "./expectation-schema.ts";

/** One per expectation on `timeAboveMs`. */
export function timeAboveQueriesOf(
  { expectations }: { readonly expectations: readonly Expectation[] },
  { phases }: { readonly phases: readonly (RecordedPhase & { readonly durationMs: number })[] },
): readonly TimeAboveQuery[] {
  return expectations
    .filter((expectation) => expectation.metric === "timeAboveMs")
    .map((expectation) => {
      const row = timeAboveRowOf(expectation);
      const spans = phases
        .filter(({ name, recorded }) => recorded && name === (row.phase ?? name))
        .map(({ fromMs, durationMs }) => ({ fromMs, toMs: fromMs + durationMs }));
      return { region: row.region, spans, quantity: quantityOf(expectation), threshold: row.threshold, row };
    });
}

export function timeAboveRowOf(expectation: TimeAboveExpectation): TimeAboveQuery["row"] {
  const { of, region, phase = null, threshold } = expectation;
  return {
    of,
    region,
    phase,
    threshold: typeof threshold === "number" ? threshold : (findDurationMs(threshold) ?? 0),
    intervalMs: of === "replicationLagMs" ? null : intervalMsOf(expectation),
  };
}

function intervalMsOf({ interval = TIME_ABOVE_INTERVAL_MS.default }: TimeAboveExpectation): number {
  return interval;
}

function quantityOf(expectation: TimeAboveExpectation): Quantity {
  const { of } = expectation;
  if (of === "replicationLagMs") {
    return { kind: "lag" };
  }
  const intervalMs = intervalMsOf(expectation);
  const operation = OPERATION_KINDS.find((kind) => of.startsWith(`${kind}Ms.`));
  const percentile = PERCENTILES.find((it) => of.endsWith(`.${it}`));
  return operation === undefined || percentile === undefined
    ? { kind: "failures", intervalMs }
    : { kind: "latency", operation, share: PERCENTILE_SHARES[percentile], intervalMs };
}
