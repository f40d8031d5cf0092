// Aggregates what the leaders measured over some windows.
import { DurationHistogram } from "@kvorum/measurements";
import type { NodeMeasurements } from "@kvorum/protocol";

/** Time from append until durable in two datacenters, over all leaders. */
export function quorumOf(measurements: readonly NodeMeasurements[]): DurationHistogram {
  const sum = new DurationHistogram();
  for (const { quorum } of measurements) {
    sum.addEncoded(quorum);
  }
  return sum;
}

/** The fewest datacenters that held a commit when it was acknowledged, as the leaders saw it; null: none acknowledged any. */
export function datacentersDurableMinOf(measurements: readonly NodeMeasurements[]): number | null {
  const seen = measurements.map((node) => node.datacentersDurableAtAckMin).filter((count) => count > 0);
  return seen.length === 0 ? null : Math.min(...seen);
}
