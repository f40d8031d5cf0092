// One row of a report: a result and its baseline.
import { mustExist } from "@kvorum/base";
import type { Rate } from "./closed-loop.ts";

export interface BenchRow {
  readonly name: string;
  readonly unit: "per s" | "ms" | "µs" | "MB";
  readonly value: number;
  /** The baseline or peer result for the same load, run and unit; null if the row is a baseline or has none. */
  readonly floor: number | null;
  /** value / floor. */
  readonly ratio: number | null;
  /** Present if the ratios of the interleaved rounds fell on both sides of 1, so that the run shows no difference. */
  readonly isAboutLevel?: true;
}

export interface BenchReport {
  /** What `floor` refers to in the rows: another program with its version, or this machine's baseline. */
  readonly beside: string;
  readonly rows: readonly BenchRow[];
  /** Sentences: what could not be measured on this machine, and why. */
  readonly skipped: readonly string[];
}

/** A rate with its p50 and p99 per level, in order. @param floors null if there is no baseline */
export function comparedRows(options: {
  readonly what: string;
  readonly levels: readonly number[];
  readonly rates: readonly Rate[];
  readonly baselines: readonly Rate[] | null;
}): readonly BenchRow[] {
  const { what, levels, rates, baselines } = options;
  return levels.flatMap((inFlight, i) => {
    const rate = mustExist(rates[i], `${what} at ${inFlight}`);
    const floor = baselines === null ? null : mustExist(baselines[i], `what stands beside ${what} at ${inFlight}`);
    const name = `${what}, ${inFlight} in flight`;
    return [
      rateRow(name, rate, floor),
      rowOf({ name: `${name}, p50`, unit: "ms", value: rate.p50Ms, floor: floor?.p50Ms ?? null }),
      rowOf({ name: `${name}, p99`, unit: "ms", value: rate.p99Ms, floor: floor?.p99Ms ?? null }),
    ];
  });
}

export function rateRow(name: string, rate: Rate, floor: Rate | null): BenchRow {
  return rowOf({ name, unit: "per s", value: rate.perSecond, floor: floor?.perSecond ?? null });
}

/** Rates are whole numbers; the ratio has three decimals. */
export function rowOf({ name, unit, value, floor }: Omit<BenchRow, "ratio">): BenchRow {
  const rounded = (value: number): number => (unit === "per s" ? Math.round(value) : value);
  const ratio = floor === null || floor === 0 ? null : Math.round((1_000 * value) / floor) / 1_000;
  return { name, unit, value: rounded(value), floor: floor === null ? null : rounded(floor), ratio };
}
