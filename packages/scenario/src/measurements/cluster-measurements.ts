// Aggregates the nodes' measurements over some windows: entry lag per region, and stale-read results per client region.
import type { Region } from "@kvorum/base";
import { type Distribution, DurationHistogram } from "@kvorum/measurements";
import type { EncodedHistogram, NodeMeasurements } from "@kvorum/protocol";
import { PROBE_KEY_PREFIX } from "../limits.ts";

export interface StaleReads {
  readonly reads: number;
  readonly stale: number;
  readonly stalenessMs: Distribution;
  readonly versionsMissedMax: number;
}

/** The end point of the lag: received, flushed or applied. */
export type LagKind = "shipLag" | "durableLag" | "replicationLag";

/** Lag of every entry at every datacenter of a region; null when none of them recorded any, as in the primary region. */
export function lagOf(
  measurements: readonly NodeMeasurements[],
  kind: LagKind,
  region: Region,
): DurationHistogram | null {
  const lag = sumOf(measurements.filter((node) => node.region === region).map((node) => node[kind]));
  return lag.count === 0 ? null : lag;
}

/** Time from append until durable in two datacenters, over all leaders. */
export function quorumOf(measurements: readonly NodeMeasurements[]): DurationHistogram {
  return sumOf(measurements.map(({ quorum }) => quorum));
}

/** Stale-read results for the eventual reads of a region's clients, at any datacenter; excludes probes. */
export function staleReadsOf(measurements: readonly NodeMeasurements[], clientRegion: Region): StaleReads {
  const checked = measurements
    .flatMap((node) => node.staleReads)
    .filter((reads) => reads.clientRegion === clientRegion && reads.keyPrefix !== PROBE_KEY_PREFIX);
  return {
    reads: checked.reduce((sum, { reads }) => sum + reads, 0),
    stale: checked.reduce((sum, { stale }) => sum + stale, 0),
    stalenessMs: sumOf(checked.map(({ staleness }) => staleness)).distribution(),
    versionsMissedMax: Math.max(0, ...checked.map(({ versionsMissedMax }) => versionsMissedMax)),
  };
}

/** The fewest datacenters that held a commit when it was acknowledged, as the leaders saw it; null: none acknowledged any. */
export function datacentersDurableMinOf(measurements: readonly NodeMeasurements[]): number | null {
  const seen = measurements.map((node) => node.datacentersDurableAtAckMin).filter((count) => count > 0);
  return seen.length === 0 ? null : Math.min(...seen);
}

function sumOf(encoded: readonly EncodedHistogram[]): DurationHistogram {
  const sum = new DurationHistogram();
  for (const histogram of encoded) {
    sum.addEncoded(histogram);
  }
  return sum;
}
