// Builds a report's client region rows from what its clients recorded and what the journals tell.

import type { Distribution, DurationHistogram } from "@kvorum/measurements";
import { OPERATION_KINDS, type OperationKind } from "@kvorum/measurements";
import type { Cdf, OtherOperations, Recovery, RegionMetrics, RegionRow, Uncertainty, Visibility } from "@kvorum/report";
import { CDF_POINTS } from "../limits.ts";
import type { RegionRecorder } from "../recording/region-recorder.ts";
import { BoundedDurations } from "./bounded-durations.ts";
import type { RegionTally } from "./region-tallies.ts";

export interface RegionFindings {
  readonly recorder: RegionRecorder;
  readonly tally: RegionTally;
}

/** What is known only of the whole run. */
export interface RunFindings {
  /** Violations of session guarantees that the nodes' audit found in the region's reads, and the stale reads that it examined. */
  readonly audit: { readonly readYourWrites: number; readonly monotonicReads: number; readonly stale: number };
  readonly visibility: Visibility;
  readonly recoveries: readonly Recovery[];
  /** Whether the journal of one of its datacenters ends early. Its later progress is then unknown. */
  readonly isJournalMissing: boolean;
}

/** The metrics of one time interval. */
export function regionMetrics(findings: RegionFindings): RegionMetrics {
  const { recorder, tally } = findings;
  const { region, succeeded, failed, errors } = recorder;
  const latency = (kind: OperationKind): Distribution => ({
    ...latencyOf(recorder, kind).shown.distribution(),
    count: recorder.latency[kind].count,
  });
  const failedByMetric = Object.fromEntries(
    [...recorder.failedAfterMs].map(([kind, { length }]) => [`${kind}Ms`, length]),
  );
  const unlessEmpty = ({ shown }: BoundedDurations): Distribution | null =>
    shown.count > 0 ? shown.distribution() : null;
  return {
    region,
    writeMs: latency("write"),
    strongReadMs: latency("strongRead"),
    eventualReadMs: latency("eventualRead"),
    sessionReadMs: latency("sessionRead"),
    boundedReadMs: latency("boundedRead"),
    listMs: latency("list"),
    transactionMs: latency("transaction"),
    queueDeliveryMs: latency("queueDelivery"),
    watchMs: latency("watch"),
    replicationLagMs: unlessEmpty(tally.lag.applied),
    shipLagMs: unlessEmpty(tally.lag.received),
    durableLagMs: unlessEmpty(tally.lag.flushed),
    timeToVisibleMs: unlessEmpty(timeToVisibleOf(recorder)),
    staleReads: {
      reads: tally.reads,
      stale: tally.staleMax,
      stalenessMs: tally.staleness.shown.distribution(),
      versionsMissedMax: tally.versionsMissedMax,
    },
    operations: {
      succeeded,
      failed,
      errors,
      ...([...recorder.callErrors].some(([code, count]) => count !== errors[code]) && {
        callErrors: Object.fromEntries(recorder.callErrors),
      }),
      ...(failed + recorder.failedAfterMs.size > 0 && { failedByMetric }),
    },
    probesUnseen: recorder.probesUnseen,
    ...unmeasuredOf(findings, {}),
  };
}

/** The metrics of the whole run. */
export function regionRow(findings: RegionFindings, run: RunFindings): RegionRow {
  const metrics = regionMetrics(findings);
  const { stale, ...violations } = run.audit;
  // Only a stale read can violate a guarantee. A node cannot audit those that a snapshot or a restart leaves undecided.
  const unaudited = Math.max(0, findings.tally.staleMax - stale);
  const bounds = Object.entries(unaudited === 0 ? {} : violations).map(([name, count]) => [
    `staleReads.${name}`,
    [count, count + unaudited],
  ]);
  const catchUpMs = Math.max(...run.recoveries.map((recovery) => recovery.catchUpMs ?? Infinity));
  return {
    ...metrics,
    staleReads: { ...metrics.staleReads, ...violations },
    ...(run.recoveries.length === 0 ? {} : { catchUpMs: catchUpMs === Infinity ? null : catchUpMs }),
    ...unmeasuredOf(findings, Object.fromEntries(bounds), run.isJournalMissing),
    cdf: cdfsOf(findings),
    visibility: run.visibility,
  };
}

/** One row per kind of which the region has an operation. */
export function otherOperationsOf(recorder: RegionRecorder): readonly OtherOperations[] {
  return OPERATION_KINDS.map((kind) => {
    const durations = latencyOf(recorder, kind);
    const unmeasured = { bounds: durations.boundsAs("latencyMs") };
    return { region: recorder.region, name: `${kind}Ms`, latencyMs: durations.shown.distribution(), unmeasured };
  }).filter(({ latencyMs }) => latencyMs.count > 0);
}

function unmeasuredOf(
  { recorder, tally }: RegionFindings,
  more: Uncertainty,
  isJournalMissing = false,
): Pick<RegionMetrics, "unmeasured"> {
  const { lag, staleness, reads, staleMin, staleMax } = tally;
  const bounds: Uncertainty = {
    ...Object.assign({}, ...OPERATION_KINDS.map((kind) => latencyOf(recorder, kind).boundsAs(`${kind}Ms`))),
    ...lag.received.boundsAs("shipLagMs"),
    ...lag.flushed.boundsAs("durableLagMs"),
    ...lag.applied.boundsAs("replicationLagMs"),
    ...timeToVisibleOf(recorder).boundsAs("timeToVisibleMs"),
    ...staleness.boundsAs("staleReads.stalenessMs"),
    ...(staleMin < staleMax && {
      "staleReads.stale": [staleMin, staleMax],
      "staleReads.percent": [(100 * staleMin) / reads, (100 * staleMax) / reads],
    }),
    ...more,
  };
  const counts = {
    entries: lag.applied.inexactCount,
    reads: staleness.inexactCount,
    probes: recorder.neverVisibleAfterMs.length,
  };
  const isComplete =
    Object.keys(bounds).length === 0 && Object.values(counts).every((count) => count === 0) && !isJournalMissing;
  const probesWaitedMsMin = recorder.neverVisibleAfterMs.reduce((a, b) => Math.min(a, b), Infinity);
  return isComplete
    ? {}
    : {
        unmeasured: {
          ...counts,
          ...(counts.probes > 0 && { probesWaitedMsMin }),
          ...(isJournalMissing && { isJournalMissing }),
          bounds,
        },
      };
}

/** A failed operation ranks above every successful one, and has no upper bound. */
function latencyOf({ latency, failedAfterMs }: RegionRecorder, kind: OperationKind): BoundedDurations {
  const durations = new BoundedDurations(latency[kind]);
  const slowestMs = latency[kind].percentileMs(100);
  for (const durationMs of failedAfterMs.get(kind) ?? []) {
    durations.record(Math.max(durationMs, slowestMs), Infinity);
  }
  return durations;
}

function timeToVisibleOf({ timeToVisible, neverVisibleAfterMs }: RegionRecorder): BoundedDurations {
  const durations = new BoundedDurations(timeToVisible);
  for (const waitedMs of neverVisibleAfterMs) {
    durations.record(waitedMs, Infinity);
  }
  return durations;
}

function cdfsOf({ recorder, tally }: RegionFindings): Readonly<Record<string, Cdf>> {
  const histograms: Readonly<Record<string, DurationHistogram>> = {
    ...Object.fromEntries(OPERATION_KINDS.map((kind) => [`${kind}Ms`, latencyOf(recorder, kind).shown])),
    replicationLagMs: tally.lag.applied.shown,
    shipLagMs: tally.lag.received.shown,
    durableLagMs: tally.lag.flushed.shown,
    timeToVisibleMs: timeToVisibleOf(recorder).shown,
  };
  return Object.fromEntries(
    Object.entries(histograms).flatMap(([name, histogram]) =>
      histogram.count === 0 ? [] : [[name, histogram.cdf(CDF_POINTS)] as const],
    ),
  );
}
