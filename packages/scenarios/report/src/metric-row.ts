// A row of the tables in metrics.ts: a metric's unit, and how to read it.
import type { Bounds } from "./bounds.ts";
import type { MetricTraits } from "./metric-traits.ts";

/** A `number` is printed as it is: a count, a size or a rate. */
export type Unit = "ms" | "percent" | "number";

export interface MetricRow<Source, Value> {
  readonly unit: Unit;
  /** What a `number` counts, if a check prints it with a unit. */
  readonly size?: "bytes" | "bytesPerSecond";
  readonly read: (source: Source) => Value;
}

/** By name. A row reads null if there was nothing to measure. */
export type MetricTable<Source, Value = Bounds> = Readonly<Record<string, MetricRow<Source, Value | null>>>;

/** The metrics that an expectation can name. */
export type CheckedTable<Source, Value = Bounds> = Readonly<
  Record<string, MetricRow<Source, Value | null> & MetricTraits>
>;

export function ms<Source, Value>(read: (source: Source) => Value): MetricRow<Source, Value> {
  return { unit: "ms", read };
}

export function percent<Source, Value>(read: (source: Source) => Value): MetricRow<Source, Value> {
  return { unit: "percent", read };
}

export function number<Source, Value>(read: (source: Source) => Value): MetricRow<Source, Value> {
  return { unit: "number", read };
}

export function bytes<Source, Value>(read: (source: Source) => Value): MetricRow<Source, Value> {
  return { unit: "number", size: "bytes", read };
}

export function bytesPerSecond<Source, Value>(read: (source: Source) => Value): MetricRow<Source, Value> {
  return { unit: "number", size: "bytesPerSecond", read };
}
