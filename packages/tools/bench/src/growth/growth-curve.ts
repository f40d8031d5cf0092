// How one metric scales with a size, and its rows in a report.
import type { BenchReport } from "../bench-row.ts";
import { rowOf } from "../bench-row.ts";

export interface GrowthCurve {
  /** What was measured: "writes, 64 in flight". */
  readonly name: string;
  /** What grows: "voters". */
  readonly against: string;
  readonly unit: "per s" | "ms";
  /** In ascending order of size. */
  readonly points: readonly GrowthPoint[];
}

export interface GrowthPoint {
  readonly size: number;
  readonly value: number;
}

/** Every point is compared with the first of its curve. */
export function growthReport(curves: readonly GrowthCurve[]): BenchReport {
  return {
    beside: "smallest",
    rows: curves.flatMap(({ name, against, unit, points }) =>
      points.map(({ size, value }, i) =>
        rowOf({
          name: `${name}, ${against}: ${size.toLocaleString("en-US")}`,
          unit,
          value,
          floor: i === 0 ? null : (points[0]?.value ?? null),
        }),
      ),
    ),
    skipped: [],
  };
}
