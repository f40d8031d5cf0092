// Converts samples to time series: one per region, or per region and kind of operation.
import { placeOf } from "@kvorum/wan";
import type { OperationKind, Sample } from "../../protocol/update.ts";

export interface Curve {
  readonly id: string;
  readonly name: string;
  /** The curve has the region's colour. */
  readonly region: string;
  /** Null: nothing was measured then. */
  readonly valuesMs: readonly (number | null)[];
  readonly dash: readonly number[];
}

export interface Curves {
  readonly atMs: readonly number[];
  readonly curves: readonly Curve[];
}

const OPERATIONS: Readonly<Record<OperationKind, { readonly name: string; readonly dash: readonly number[] }>> = {
  write: { name: "writes", dash: [] },
  strong_read: { name: "strong reads", dash: [6, 4] },
  session_read: { name: "session reads", dash: [6, 3, 2, 3] },
  eventual_read: { name: "eventual reads", dash: [2, 3] },
};

/** The lag of each region. */
export function ageCurves(samples: readonly Sample[]): Curves {
  const regions = new Set(samples.flatMap((sample) => sample.regions.map(({ region }) => region)));
  return {
    atMs: samples.map(({ atMs }) => atMs),
    curves: [...regions].map((region) => ({
      id: region,
      name: placeOf(region),
      region,
      valuesMs: samples.map((sample) => sample.regions.find((one) => one.region === region)?.lagMs ?? null),
      dash: [],
    })),
  };
}

/** Read and write latency, by client region. */
export function latencyCurves(samples: readonly Sample[]): Curves {
  const measured = samples.filter(({ latencies }) => latencies.length > 0);
  const rows = new Map(
    measured.flatMap(({ latencies }) => latencies.map((row) => [`${row.region} ${row.operation}`, row] as const)),
  );
  return {
    atMs: measured.map(({ atMs }) => atMs),
    curves: [...rows].map(([id, { region, operation }]) => ({
      id,
      name: `${placeOf(region)}, ${OPERATIONS[operation].name}`,
      region,
      valuesMs: measured.map(
        ({ latencies }) =>
          latencies.find((row) => row.region === region && row.operation === operation)?.medianMs ?? null,
      ),
      dash: OPERATIONS[operation].dash,
    })),
  };
}

/** Downsamples to at most `most` points, including the last. */
export function downsample({ atMs, curves }: Curves, most: number): Curves {
  const every = Math.max(1, Math.ceil(atMs.length / most));
  const isKept = (_: unknown, i: number): boolean => (atMs.length - 1 - i) % every === 0;
  return {
    atMs: atMs.filter(isKept),
    curves: curves.map((curve) => ({ ...curve, valuesMs: curve.valuesMs.filter(isKept) })),
  };
}
