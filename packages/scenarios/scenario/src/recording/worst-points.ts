// A downsampled series: one point per time bucket, holding its worst sample. Memory does not grow with the length of
// the run, and the maximum is preserved.
import { SERIES_POINTS_MAX } from "../limits.ts";
import type { RunPlan } from "../run-plan.ts";

export class WorstPoints<Point extends { readonly atMs: number }> {
  readonly #plan: RunPlan;
  readonly #worstOf: (earlier: Point, later: Point) => Point;
  /** By bucket start, ascending. Invariant: at most SERIES_POINTS_MAX. */
  readonly #points = new Map<number, Point>();

  /** @param worstOf merges two samples of one bucket */
  constructor(plan: RunPlan, worstOf: (earlier: Point, later: Point) => Point) {
    this.#plan = plan;
    this.#worstOf = worstOf;
  }

  get points(): readonly Point[] {
    return [...this.#points].map(([atMs, point]) => ({ ...point, atMs }));
  }

  /** In the order of time. */
  note(point: Point): void {
    const startMs = startOfStretch(point.atMs, this.#plan);
    const earlier = this.#points.get(startMs);
    this.#points.set(startMs, earlier === undefined ? point : this.#worstOf(earlier, point));
  }
}

/** Buckets are cut at phase boundaries, so each belongs to one phase. */
function startOfStretch(atMs: number, { bucketMs, phases, totalMs }: RunPlan): number {
  const number = Math.min(Math.floor(atMs / bucketMs), SERIES_POINTS_MAX - phases.length - 1);
  const phaseFromMs = atMs >= totalMs ? totalMs : (phases.findLast(({ fromMs }) => fromMs <= atMs)?.fromMs ?? 0);
  return Math.max(number * bucketMs, phaseFromMs);
}
