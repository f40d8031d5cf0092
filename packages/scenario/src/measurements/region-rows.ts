// Builds a report's client region rows from the recorders' and nodes' measurements.
import { DurationHistogram } from "@kvorum/measurements";
import type { NodeMeasurements } from "@kvorum/protocol";
import { CDF_POINTS } from "../limits.ts";
import type { RegionRecorder } from "../recording/region-recorder.ts";
import type { Cdf } from "../report/distribution-schema.ts";
import type { RegionMetrics, RegionRow, Visibility } from "../report/region-schema.ts";
import { lagOf, staleReadsOf } from "./cluster-measurements.ts";

/** Violations of session guarantees that the audit found in a region's reads. */
export interface SessionViolations {
  readonly readYourWrites: number;
  readonly monotonicReads: number;
}

export interface RegionFindings {
  readonly recorder: RegionRecorder;
  /** From the selected windows. */
  readonly measurements: readonly NodeMeasurements[];
}

/** The metrics of one time interval. */
export function regionMetrics(findings: RegionFindings): RegionMetrics {
  const { recorder, measurements } = findings;
  const { region, latency, timeToVisible } = recorder;
  return {
    region,
    writeMs: latency.write.distribution(),
    strongReadMs: latency.strongRead.distribution(),
    eventualReadMs: latency.eventualRead.distribution(),
    sessionReadMs: latency.sessionRead.distribution(),
    boundedReadMs: latency.boundedRead.distribution(),
    listMs: latency.list.distribution(),
    transactionMs: latency.transaction.distribution(),
    queueDeliveryMs: latency.queueDelivery.distribution(),
    watchMs: latency.watch.distribution(),
    replicationLagMs: lagOf(measurements, "replicationLag", region)?.distribution() ?? null,
    shipLagMs: lagOf(measurements, "shipLag", region)?.distribution() ?? null,
    durableLagMs: lagOf(measurements, "durableLag", region)?.distribution() ?? null,
    timeToVisibleMs: timeToVisible.count > 0 ? timeToVisible.distribution() : null,
    staleReads: staleReadsOf(measurements, region),
    operations: { succeeded: recorder.succeeded, failed: recorder.failed, errors: recorder.errors },
    probesUnseen: recorder.probesUnseen,
  };
}

/** The metrics of the whole run. */
export function regionRow(
  findings: RegionFindings,
  { breaches, visibility }: { readonly breaches: SessionViolations; readonly visibility: Visibility },
): RegionRow {
  const measurements = regionMetrics(findings);
  return {
    ...measurements,
    staleReads: { ...measurements.staleReads, ...breaches },
    cdf: cdfsOf(findings),
    visibility,
  };
}

function cdfsOf({ recorder, measurements }: RegionFindings): Readonly<Record<string, Cdf>> {
  const { region, latency, timeToVisible } = recorder;
  const none = new DurationHistogram();
  const histograms: Readonly<Record<string, DurationHistogram>> = {
    writeMs: latency.write,
    strongReadMs: latency.strongRead,
    eventualReadMs: latency.eventualRead,
    sessionReadMs: latency.sessionRead,
    boundedReadMs: latency.boundedRead,
    listMs: latency.list,
    transactionMs: latency.transaction,
    queueDeliveryMs: latency.queueDelivery,
    watchMs: latency.watch,
    replicationLagMs: lagOf(measurements, "replicationLag", region) ?? none,
    shipLagMs: lagOf(measurements, "shipLag", region) ?? none,
    durableLagMs: lagOf(measurements, "durableLag", region) ?? none,
    timeToVisibleMs: timeToVisible,
  };
  return Object.fromEntries(
    Object.entries(histograms).flatMap(([name, histogram]) =>
      histogram.count === 0 ? [] : [[name, histogram.cdf(CDF_POINTS)] as const],
    ),
  );
}
