// The totals of one route: measured in the regions that requested it, and estimated for the others.
// An estimate replaces the round-trip times in other regions' requests without a failed call, and keeps the time between their calls.
import { DurationHistogram, medianOf } from "@kvorum/measurements";
import { durationWith } from "./critical-path.ts";
import { ROUTE_SAMPLES_MAX } from "./limits.ts";
import type { ProfiledRequest, RouteEstimate, RouteSummary } from "./profile.ts";

/** A client's round-trip times to the primary region and to its nearest replica; undefined: unknown. */
export type FindRoundTripTimes = (
  region: string,
  primaryRegion: string,
) => { readonly primaryMs: number; readonly nearestMs: number } | undefined;

interface Measured extends Omit<RouteSummary, "durationMs" | "kvMs"> {
  readonly durations: DurationHistogram;
  readonly kvTimes: readonly number[];
}

export class RouteTotals {
  readonly #regions: readonly string[];
  readonly #findTimes: FindRoundTripTimes;
  readonly #measured = new Map<string, Measured>();
  readonly #estimated = new Map<string, readonly RouteEstimate[]>();

  constructor(regions: readonly string[], findTimes: FindRoundTripTimes) {
    this.#regions = regions;
    this.#findTimes = findTimes;
  }

  add(request: ProfiledRequest): void {
    const { kind, route, region, calls, callsOmitted, roundTrips, durationMs, kvMs } = request;
    const before = this.#measured.get(region);
    const durations = before?.durations ?? new DurationHistogram();
    durations.record(durationMs);
    this.#measured.set(region, {
      kind,
      route,
      region,
      durations,
      requests: durations.count,
      calls: (before?.calls ?? 0) + calls.length + callsOmitted,
      staleReads: (before?.staleReads ?? 0) + calls.filter(({ stale }) => stale).length,
      roundTripsMax: Math.max(before?.roundTripsMax ?? 0, roundTrips),
      kvTimes: withRecent(before?.kvTimes, kvMs),
    });
    this.#estimated.delete(region);
    for (const other of this.#regions.filter((name) => !this.#measured.has(name))) {
      const estimate = this.#estimate(request, other);
      if (estimate !== undefined) {
        this.#estimated.set(other, withRecent(this.#estimated.get(other), estimate));
      }
    }
  }

  summaries(): readonly RouteSummary[] {
    return this.#regions
      .flatMap((region) => this.#measured.get(region) ?? [])
      .map(({ durations, kvTimes, ...totals }) => {
        const [p50 = 0, p99 = 0, max = 0] = [50, 99, 100].map((percentile) => durations.percentileMs(percentile));
        return { ...totals, durationMs: { p50, p99, max }, kvMs: Math.min(p50, medianOf(kvTimes) ?? 0) };
      });
  }

  estimates(): readonly RouteEstimate[] {
    return [...this.#estimated.values()].flatMap((recent) => {
      const medianMs = medianOf(recent.map(({ durationMs }) => durationMs));
      return recent.find(({ durationMs }) => durationMs === medianMs) ?? [];
    });
  }

  #estimate(request: ProfiledRequest, region: string): RouteEstimate | undefined {
    const { kind, route, primaryRegion, calls, callsOmitted } = request;
    const [here, there] = [request.region, region].map((name) => this.#findTimes(name, primaryRegion));
    // The duration of a failed call is a timeout, not a round trip.
    const isComplete = callsOmitted === 0 && calls.every(({ servedBy }) => servedBy !== null);
    if (here === undefined || there === undefined || !isComplete || kind === "background" || kind === "unattributed") {
      return undefined;
    }
    const durationMs = durationWith(request, ({ toPrimary, consistency, hasReconnected }) => {
      // If the primary region is the nearest, its answer to a weaker read does not show that other regions would need it.
      const needsPrimary =
        consistency === null || consistency === "strong" || (toPrimary && here.nearestMs < here.primaryMs);
      const addedMs = needsPrimary ? there.primaryMs - here.primaryMs : there.nearestMs - here.nearestMs;
      // A connection set-up is one more round trip on the same link.
      return (hasReconnected ? 2 : 1) * addedMs;
    });
    return { route, region, durationMs, kvMs: Math.max(0, request.kvMs + durationMs - request.durationMs) };
  }
}

function withRecent<T>(earlier: readonly T[] | undefined, sample: T): readonly T[] {
  return [...(earlier ?? []), sample].slice(-ROUTE_SAMPLES_MAX);
}
