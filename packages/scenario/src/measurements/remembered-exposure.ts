// What each other region would lose if the primary region were lost now, even when no live voter tracks that region.
//
// Only a region's source voter knows its position in the log. If that voter dies or loses leadership, the others learn
// nothing until the region pulls from them. A partitioned region cannot, and that is when the metric matters most.
// Durable entries stay durable, so the last known position is a bound: the region lacks at most what was committed
// since. The bound is exact if the region receives nothing meanwhile. The size in bytes is unknown.
import type { Region } from "@kvorum/base";
import type { PolledStatus } from "@kvorum/cluster";
import { rpoExposureOf } from "@kvorum/measurements";
import type { ExposurePoint } from "../report/series-schema.ts";

interface LastKnown {
  /** A lower bound of the region's durable index. */
  readonly durableIndex: number;
  /** When the entry after that was committed, or the earliest that it can have been; null: unknown. */
  readonly oldestAtMs: number | null;
}

export class RememberedExposure {
  readonly #lastKnown = new Map<Region, LastKnown>();
  #epoch = 0;

  /** For every non-primary region that was ever observed; empty without a leader. */
  note({ statuses, leader, primaryRegion }: PolledStatus, atMs: number): ReadonlyMap<Region, ExposurePoint> {
    const points = new Map<Region, ExposurePoint>();
    if (leader === null) {
      return points;
    }
    if (leader.epoch !== this.#epoch) {
      // A different log: it may not contain what a region had of the old one.
      this.#lastKnown.clear();
      this.#epoch = leader.epoch;
    }
    for (const { region, entries, bytes, ageMs } of rpoExposureOf([...statuses.values()])) {
      points.set(region, { atMs, entries, bytes, ageMs });
      const ageKnownMs = entries === 0 ? 0 : ageMs;
      this.#lastKnown.set(region, {
        durableIndex: leader.commitIndex - entries,
        oldestAtMs: ageKnownMs === null ? null : atMs - ageKnownMs,
      });
    }
    this.#lastKnown.delete(primaryRegion);
    for (const [region, known] of this.#lastKnown) {
      if (!points.has(region)) {
        points.set(region, boundOf(known, leader.commitIndex, atMs));
      }
    }
    return points;
  }
}

function boundOf({ durableIndex, oldestAtMs }: LastKnown, commitIndex: number, atMs: number): ExposurePoint {
  const entries = Math.max(0, commitIndex - durableIndex);
  return entries === 0
    ? { atMs, entries, bytes: 0, ageMs: 0 }
    : { atMs, entries, bytes: null, ageMs: oldestAtMs === null ? null : atMs - oldestAtMs };
}
