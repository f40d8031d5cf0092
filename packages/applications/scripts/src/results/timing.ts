// The latency, failures and round trips of a function's operations, or of a route's requests.
import { type Distribution, DurationHistogram, medianOf } from "@kvorum/measurements";
import { type Cdf, caveatsOf, type FunctionMetrics, type Scheduling } from "@kvorum/report";
import { BoundedDurations, CDF_POINTS, OPERATION_TIMEOUT_MS } from "@kvorum/scenario/internals";
import type { FunctionOperation } from "../function-record.ts";

type Sample = Pick<FunctionOperation, "outcome" | "durationMs" | "roundTrips">;

interface Timing extends Pick<FunctionMetrics, "failed" | "roundTrips" | "unmeasured" | "caveats"> {
  /** Its percentiles include the failed samples, and its `count` does not. */
  readonly latencyMs: Distribution;
}

/** @param name of the latency's metric */
export function timingOf(
  name: "functionMs" | "routeMs",
  samples: readonly Sample[],
  scheduling: Scheduling | null,
): Timing {
  const roundTrips = samples.filter(({ outcome }) => outcome === "succeeded").map((it) => it.roundTrips);
  const succeeded = roundTrips.length;
  const failed = samples.filter(({ outcome }) => outcome === "failed").length;
  const durations = durationsOf(samples);
  const bounds = durations.boundsAs(name);
  const latencyMs = { ...durations.shown.distribution(), count: succeeded };
  return {
    latencyMs,
    failed,
    roundTrips:
      succeeded === 0 ? null : { p50: medianOf(roundTrips) ?? 0, max: roundTrips.reduce((a, b) => Math.max(a, b)) },
    ...(Object.keys(bounds).length > 0 && { unmeasured: { bounds } }),
    caveats: caveatsOf([{ name, distribution: latencyMs, count: succeeded + failed, failed, bounds }], scheduling),
  };
}

export function cdfOf(samples: readonly Sample[]): Cdf {
  const { shown } = durationsOf(samples);
  return shown.count === 0 ? [] : shown.cdf(CDF_POINTS);
}

/** As for a call, a failed sample ranks above every successful one, and has no upper bound. */
function durationsOf(samples: readonly Sample[]): BoundedDurations {
  const exact = new DurationHistogram();
  for (const { durationMs } of samples.filter(({ outcome }) => outcome === "succeeded")) {
    exact.record(durationMs);
  }
  const durations = new BoundedDurations(exact);
  const leastMs = Math.max(OPERATION_TIMEOUT_MS, exact.percentileMs(100));
  for (const { durationMs } of samples.filter(({ outcome }) => outcome === "failed")) {
    durations.record(Math.max(durationMs, leastMs), Infinity);
  }
  return durations;
}
