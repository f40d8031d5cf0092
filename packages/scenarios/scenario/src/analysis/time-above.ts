// For how long lag, a latency percentile or the share of failures was above a threshold, in a run of every operation. It is computed from
// journals and operations, never from the report's series, whose buckets widen with the run. What is unknown counts in the upper bound.

import { intersectionOf, unionOf } from "../intervals.ts";
import type { IntervalCounts } from "../recording/interval-counts.ts";
import { isBefore, type Position, type ReplicaRecord } from "../recording/replica-record.ts";
import { lengthOf, type Period, type TimeAbove, type TimeAboveQuery } from "../recording/time-above-query.ts";
import type { CommitBound } from "./commit-history.ts";
import type { RunRecord } from "./run-record.ts";

/** Absorbs the rounding of a share times a count. */
const EPSILON = 1e-9;

/** Lag is that of the region's datacenter that is furthest behind. Null if no entry was replicated to the region. */
export function timeOfLagAbove(record: RunRecord, { region, spans, threshold }: TimeAboveQuery): TimeAbove | null {
  const { history, originAtMs, loadEndMs } = record;
  const replicas = record.replicas.filter((replica) => replica.region === region);
  const hasEntries = history.commits.some(
    ({ leaderRegion, latestMs }) =>
      leaderRegion !== region &&
      spans.some(({ fromMs, toMs }) => fromMs <= latestMs - originAtMs && latestMs - originAtMs <= toMs),
  );
  if (replicas.length === 0 || !hasEntries) {
    return null;
  }
  const [certain = [], possible = []] = (["latestMs", "earliestMs"] as const).map((bound) =>
    unionOf(replicas.flatMap((replica) => periodsBehind(record, replica, { threshold, bound }))),
  );
  const periods = unionOf(intersectionOf(spans, possible));
  const notRun = intersectionOf(spans, [{ fromMs: loadEndMs - originAtMs, toMs: Infinity }]);
  const high = lengthOf(periods) + lengthOf(notRun);
  return { timeMs: { value: high, low: lengthOf(intersectionOf(spans, certain)), high }, periods };
}

/**
 * Null if the region's clients had no such operation.
 * @param isIdle whether the scenario schedules no load in an interval, so that it lacks no data
 */
export function timeOfIntervalsAbove(counts: IntervalCounts, isIdle: (interval: Period) => boolean): TimeAbove | null {
  const { quantity, threshold } = counts.query;
  const allowedShare = quantity.kind === "latency" ? 1 - quantity.share : threshold / 100;
  const above: Period[] = [];
  const empty: Period[] = [];
  for (const { all, bad, ...interval } of counts.intervals()) {
    if (bad > allowedShare * all + EPSILON) {
      above.push(interval);
    } else if (all === 0 && !isIdle(interval)) {
      empty.push(interval);
    }
  }
  const low = lengthOf(above);
  const high = lengthOf(above) + lengthOf(empty);
  return counts.isEmpty
    ? null
    : { timeMs: { value: high, low, high }, periods: unionOf(above), emptyIntervals: empty.length };
}

/**
 * Between two steps of a replica, its lag grows with time. So the lag just before a step says since when it was above the threshold.
 * @param bound with the latest commit times, the replica also gets the benefit of each gap in its journal
 */
function periodsBehind(
  { history, originAtMs, loadEndMs }: RunRecord,
  replica: ReplicaRecord,
  { threshold, bound }: { readonly threshold: number; readonly bound: CommitBound },
): readonly Period[] {
  const gaps = bound === "latestMs" ? replica.gapsUntil(loadEndMs) : [];
  const steps = replica.stepsBetween("furthest", originAtMs, loadEndMs).map(({ atMs }) => atMs);
  const times = [...steps, ...history.epochStartsMs, ...gaps.map(({ fromMs }) => fromMs), loadEndMs]
    .filter((atMs) => originAtMs < atMs && atMs <= loadEndMs)
    .sort((a, b) => a - b);
  return times.flatMap((toMs, i) => {
    const position = gaps.reduce(
      (best: Position, { fromMs, through }) => (fromMs < toMs && isBefore(best, through) ? through : best),
      replica.positionBefore("furthest", toMs),
    );
    const oldest = history.commits[history.missedBy(position, toMs, bound)[0]?.from ?? -1];
    const fromMs = Math.max(times[i - 1] ?? originAtMs, (oldest?.[bound] ?? toMs) + threshold);
    return fromMs < toMs && history.primaryRegionAt(toMs) !== replica.region
      ? { fromMs: fromMs - originAtMs, toMs: toMs - originAtMs }
      : [];
  });
}
