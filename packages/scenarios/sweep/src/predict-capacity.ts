// Predicts the value of a setting at which a link, a CPU or a disk becomes full, by extrapolating its utilization.

import { MACHINE_SATURATION } from "@kvorum/scenario/internals";
import { magnitudeOf } from "@kvorum/scenario/settings";

/** A utilization counts as proportional to a setting if the setting accounts for at least this share of it. */
const FIND_PROPORTIONAL_SHARE_MIN = 0.75;

import { findMetric, type SweepPoint } from "./sweep-point.ts";

/** Of a setting that adds load. */
export interface Capacity {
  /** Only an estimate: utilization is a mean over the run, which hides peaks, and a sampled run has it from parts. */
  readonly predicted: number;
  /** The lowest value that was saturated, if there is one. */
  readonly saturatedAt?: number | undefined;
}

const UTILIZATIONS = ["cpu", "disk", "link"].map((resource) => `${resource}.utilizationPercent`);

/** Null unless some utilization grows about in proportion to the setting, as with a rate or a size. */
export function predictCapacity(points: readonly SweepPoint[], path: string): Capacity | null {
  const sizeOf = (point: SweepPoint): number => magnitudeOf(point.values[path] ?? 0) ?? 0;
  const sorted = points.toSorted((a, b) => sizeOf(a) - sizeOf(b));
  const steady = sorted.filter(({ saturated }) => !saturated);
  const low = steady[0];
  const high = steady.at(-1);
  const saturated = sorted.find((point) => point.saturated);
  if (low === undefined || high === undefined || low === high) {
    return null;
  }
  const capacities = UTILIZATIONS.flatMap((name) => {
    const [from = 0, to = 0] = [low, high].map((point) => findMetric(point, name)?.mean);
    const slope = (to - from) / (sizeOf(high) - sizeOf(low));
    const isProportional = to > 0 && slope * sizeOf(high) >= FIND_PROPORTIONAL_SHARE_MIN * to;
    return isProportional ? sizeOf(high) + (100 * MACHINE_SATURATION.busyShare - to) / slope : [];
  });
  return capacities.length === 0
    ? null
    : { predicted: Math.min(...capacities), saturatedAt: saturated && sizeOf(saturated) };
}
