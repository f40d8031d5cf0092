// A series of what was looked at often: a point for each stretch of the run, with the worst that was seen in it. So what a series
// takes does not grow with the length of the run, and its largest value is the largest of all looks.
import { SERIES_POINTS_MAX } from "../limits.ts";
import type { RunPlan } from "../schema/run-plan.ts";

export class WorstPoints<Point extends { readonly atMs: number }> {
  readonly #plan: RunPlan;
  readonly #worstOf: (earlier: Point, later: Point) => Point;
  /** By the start of their stretch, ascending. Invariant: SERIES_POINTS_MAX at most. */
  readonly #points = new Map<number, Point>();

  /** @param worstOf of two looks in one stretch */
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

/** Stretches are as long as the buckets of the run, and end with its phases: what is in one belongs to one phase. */
function startOfStretch(atMs: number, { bucketMs, phases, totalMs }: RunPlan): number {
  const number = Math.min(Math.floor(atMs / bucketMs), SERIES_POINTS_MAX - phases.length - 1);
  const phaseFromMs = atMs >= totalMs ? totalMs : (phases.findLast(({ fromMs }) => fromMs <= atMs)?.fromMs ?? 0);
  return Math.max(number * bucketMs, phaseFromMs);
}

/** Of two figures of which either may be unknown. */
export function largerOf(one: number | null, other: number | null): number | null {
  return one === null || other === null ? (one ?? other) : Math.max(one, other);
}
