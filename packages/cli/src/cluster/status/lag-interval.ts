// A node's lag between two polls. Subtracts the previous sample instead of resetting the node's metrics, since a
// scenario may be measuring at the same time.
import type { DatacenterId } from "@kvorum/base";
import { type Distribution, DurationHistogram } from "@kvorum/measurements";
import type { NodeMeasurements } from "@kvorum/protocol";

type Lag = "shipLag" | "durableLag" | "replicationLag";

/** Of the entries that arrived in between; counts are 0 at a voter, and when nothing was written. */
export type IntervalLags = Readonly<Record<Lag, Distribution>>;

export class LagInterval {
  readonly #before = new Map<DatacenterId, NodeMeasurements>();

  /** Since the previous poll of this node; null on the first. */
  next(measurements: NodeMeasurements): IntervalLags | null {
    const before = this.#before.get(measurements.datacenter);
    this.#before.set(measurements.datacenter, measurements);
    if (before === undefined) {
      return null;
    }
    // If the window was reset or the node restarted, all its samples are newer than the previous poll.
    const isSameWindow = before.windowStartedAtMs === measurements.windowStartedAtMs;
    const lagOf = (lag: Lag): Distribution => {
      const histogram = new DurationHistogram();
      histogram.addEncoded(measurements[lag]);
      if (isSameWindow) {
        histogram.subtractEncoded(before[lag]);
      }
      return histogram.distribution();
    };
    return {
      shipLag: lagOf("shipLag"),
      durableLag: lagOf("durableLag"),
      replicationLag: lagOf("replicationLag"),
    };
  }
}
