// Converts samples to time series: one per region, or per region and kind of operation.

import { SILENCE_MS_MAX } from "../../protocol/limits.ts";
import { type ClusterRegions, distinctNameOf } from "../../protocol/region-names.ts";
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
export function lagCurves(taken: readonly Sample[], cluster: ClusterRegions): Curves {
  const samples = withGaps(taken);
  const regions = new Set(samples.flatMap((sample) => sample.regions.map(({ region }) => region)));
  return {
    atMs: samples.map(({ atMs }) => atMs),
    curves: [...regions].map((region) => ({
      id: region,
      name: distinctNameOf(cluster, region),
      region,
      valuesMs: samples.map((sample) => sample.regions.find((one) => one.region === region)?.lagMs ?? null),
      dash: [],
    })),
  };
}

/** Read and write latency, by client region. */
export function latencyCurves(samples: readonly Sample[], cluster: ClusterRegions): Curves {
  const measured = withGaps(samples);
  const rows = new Map(
    measured.flatMap(({ latencies }) => latencies.map((row) => [`${row.region} ${row.operation}`, row] as const)),
  );
  return {
    atMs: measured.map(({ atMs }) => atMs),
    curves: [...rows].map(([id, { region, operation }]) => ({
      id,
      name: `${distinctNameOf(cluster, region)}, ${OPERATIONS[operation].name}`,
      region,
      valuesMs: measured.map(
        ({ latencies }) =>
          latencies.find((row) => row.region === region && row.operation === operation)?.medianMs ?? null,
      ),
      dash: OPERATIONS[operation].dash,
    })),
  };
}

/** At most `most` of the times at which something was measured, including the last. */
export function downsample({ atMs, curves }: Curves, most: number): Curves {
  const measured = [...atMs.keys()].filter((i) => curves.some(({ valuesMs }) => valuesMs[i] !== null));
  const every = Math.max(1, Math.ceil(measured.length / most));
  const kept = new Set(measured.filter((_, i) => (measured.length - 1 - i) % every === 0));
  const isKept = (_: unknown, i: number): boolean => kept.has(i);
  return {
    atMs: atMs.filter(isKept),
    curves: curves.map((curve) => ({ ...curve, valuesMs: curve.valuesMs.filter(isKept) })),
  };
}

/** The console takes no samples while no page is open, or while it is suspended. An empty one interrupts the lines there. */
function withGaps(samples: readonly Sample[]): readonly Sample[] {
  return samples.flatMap((sample, i) =>
    sample.atMs - (samples[i - 1] ?? sample).atMs > SILENCE_MS_MAX
      ? [{ ...sample, atMs: sample.atMs - SILENCE_MS_MAX, regions: [], latencies: [] }, sample]
      : sample,
  );
}
