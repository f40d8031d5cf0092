// A region's lag covers all its replicas, so one that is down can miss a bound while the region's clients notice nothing. This finds
// the replicas behind a miss for its check, and their lag over time for the chart.

import { formatList, formatMs } from "@kvorum/base";
import { type FaultRow, faultText, type Measured, metricOf, type Report, type Series } from "@kvorum/report";
import { replicationDelayMsOf } from "@kvorum/wan";
import type { Expectation } from "../expectation/expectation-schema.ts";
import { timeAboveRowOf } from "../expectation/time-above-queries.ts";
import { FELL_BEHIND_MS, LATE_REPLICA } from "../limits.ts";
import type { ReplicaRecord } from "../recording/replica-record.ts";
import type { RunPlan } from "../run-plan.ts";
import { roundMs } from "./exposure.ts";
import { peakLagMsOf } from "./recoveries.ts";
import { type EntryLag, entryLagsOf } from "./region-tallies.ts";
import type { RunRecord } from "./run-record.ts";

interface Run {
  readonly record: RunRecord;
  readonly plan: RunPlan;
  readonly report: Measured;
  readonly conditions: Report["conditions"];
}

/** The lag of each replica that its region's line would hide, in the buckets of that line. */
export function lateReplicaSeriesOf(
  record: RunRecord,
  plan: RunPlan,
  exposure: Series["exposure"],
): NonNullable<Series["lateReplicas"]> {
  const { originAtMs, loadEndMs, endMs } = record;
  return record.replicas.flatMap((replica) => {
    const ofRegion = exposure.find(({ region }) => region === replica.region)?.points ?? [];
    const points = ofRegion.map(({ atMs }, i) => {
      const nextMs = originAtMs + Math.min(atMs + plan.bucketMs, ofRegion[i + 1]?.atMs ?? Infinity);
      // An entry of the load counts in the metric even if it is applied later.
      const toMs = nextMs >= loadEndMs ? endMs : nextMs;
      return {
        atMs,
        lagMs: replica.reaches(toMs) ? roundMs(peakLagMsOf(record, [replica], originAtMs + atMs, toMs)) : null,
      };
    });
    const isLate = points.some(({ lagMs }, i) => {
      // A replica applies a commit after its region has flushed it, perhaps in the next bucket.
      const regionMs = Math.max(...ofRegion.slice(Math.max(0, i - 2), i + 2).map(({ ageMs }) => ageMs ?? 0));
      return (lagMs ?? 0) > regionMs + Math.max(LATE_REPLICA.gapMsMin, LATE_REPLICA.gapShareMin * regionMs);
    });
    return isLate ? { datacenter: replica.datacenter, points } : [];
  });
}

/** Null unless the expectation is about lag, and some entries exceeded its upper bound `limit`. */
export function describeLateReplicas(expectation: Expectation, limit: number, run: Run): string | null {
  const { history, replicas, originAtMs, endMs } = run.record;
  const { endsAt: kind, followsDelay, unit } = metricOf(expectation);
  if (kind === null || !("region" in expectation) || unit !== "ms") {
    return null;
  }
  const limitMs =
    "of" in expectation
      ? timeAboveRowOf(expectation).threshold
      : expectation.metric === "catchUpMs"
        ? FELL_BEHIND_MS
        : limit;
  const own = replicas
    .filter(({ region }) => region === expectation.region)
    .map((replica) => {
      const all = [...entryLagsOf(history, replica, { kind, endMs })];
      const late = all.filter(
        (it) => it.highMs >= limitMs && isCovered(expectation, it.commit.latestMs - originAtMs, run),
      );
      return { replica, late };
    });
  const countMax = Math.max(...own.map(({ late }) => late.length));
  const named = own.filter(({ late }) => late.length > 0 && late.length >= LATE_REPLICA.entriesShareMin * countMax);
  if (named.length === 0) {
    return null;
  }
  const faults = [...new Set(named.flatMap((it) => faultsBehind(it.replica, it.late, run)).map(faultText))];
  const namesOf = (some: typeof own): string => formatList(some.map(({ replica }) => replica.datacenter));
  const timely = own.filter(({ late }) => late.length === 0);
  const delayMs =
    followsDelay && expectation.metric !== "catchUpMs"
      ? replicationDelayMsOf(run.report.topology, expectation.region ?? "")
      : 0;
  const isCertain = named.every(({ late }) => late.some(({ lowMs }) => lowMs >= limitMs));
  return [
    `lag ${isCertain ? "exceeded" : "may have exceeded"} ${formatMs(limitMs)} at ${namesOf(named)}`,
    delayMs >= limitMs ? `, because of the deliberate delay of ${formatMs(delayMs)}` : "",
    faults.length > 0 && delayMs < limitMs ? ` during ${formatList(faults)}` : "",
    faults.length === 0 && delayMs < limitMs && run.conditions
      ? ` (since before the run, ${run.conditions.before.join("; ")})`
      : "",
    timely.length > 0 ? `, but not at ${namesOf(timely)}. To bound what clients see, use timeToVisibleMs` : "",
  ].join("");
}

/** Whether a commit at this time since the start of the load counts for the expectation. */
function isCovered(expectation: Expectation, atMs: number, { plan, record, report }: Run): boolean {
  if ("fault" in expectation && expectation.fault !== undefined) {
    return report.faults.some(
      (it) => it.name === expectation.fault && it.atMs <= atMs && atMs <= (it.endedAtMs ?? Infinity),
    );
  }
  const phase = plan.phases.findLast(({ fromMs }) => fromMs <= atMs);
  const wanted = "phase" in expectation ? expectation.phase : undefined;
  return (
    phase?.recorded === true && phase.name === (wanted ?? phase.name) && record.originAtMs + atMs <= record.loadEndMs
  );
}

/** The nearest faults that most of the late entries met: those of the replica, else of its region, else any. */
function faultsBehind(
  { datacenter, region }: ReplicaRecord,
  late: readonly EntryLag[],
  { record, report }: Run,
): readonly FaultRow[] {
  const met = report.faults.flatMap((fault, i) => {
    const catchUpMs = report.recoveries?.find((it) => it.fault === i && it.region === region)?.catchUpMs ?? Infinity;
    const [fromMs, toMs] = [
      record.originAtMs + fault.atMs,
      record.originAtMs + (fault.endedAtMs ?? Infinity) + catchUpMs,
    ];
    const entries = late.filter(({ commit, highMs }) => commit.latestMs <= toMs && commit.latestMs + highMs >= fromMs);
    return fault.failure === null && fault.kind !== "heal" && entries.length > 0 ? { fault, entries } : [];
  });
  const at = (places: readonly string[]): typeof met =>
    met.filter(({ fault }) => fault.target.split(/,? /).some((place) => places.includes(place)));
  const siblings = record.replicas.filter((it) => it.region === region).map((it) => it.datacenter);
  const nearest = [at([datacenter, region]), at([...siblings, region]), met].find(
    (faults) => new Set(faults.flatMap(({ entries }) => entries)).size > late.length / 2,
  );
  return nearest?.map(({ fault }) => fault) ?? [];
}
