// The start of each phase of a run, and the resolution of its series.
import { FULLY_SAMPLED_MS_MAX, SERIES_POINTS_MAX } from "./limits.ts";

/** The finest bucket of a series, in ms. */
const SERIES_BUCKET_MS_MIN = 100;

/** A part of a run. `probe`: the window of the visibility probes. */
export interface ScenarioPhase {
  readonly name: string;
  readonly kind: "warm-up" | "measure" | "probe";
  readonly durationMs: number;
  /** Every rate is multiplied by this. */
  readonly load: number;
  /** Whether its operations are measured. */
  readonly recorded: boolean;
}

/** A phase, and when it begins, in ms since the start of the load. */
export interface PlacedPhase extends ScenarioPhase {
  readonly fromMs: number;
}

export interface RunPlan {
  /** Consecutive, starting at 0, in ms since the start of the load. */
  readonly phases: readonly PlacedPhase[];
  /** Of the load, warm-up included. */
  readonly totalMs: number;
  /** A round number that gives at most SERIES_POINTS_MAX points, with one more per phase and one after the last. */
  readonly bucketMs: number;
}

export function planRun(scenario: { readonly phases: readonly ScenarioPhase[] }): RunPlan {
  let totalMs = 0;
  const phases = scenario.phases.map((phase): PlacedPhase => {
    const fromMs = totalMs;
    totalMs += phase.durationMs;
    return { ...phase, fromMs };
  });
  return { phases, totalMs, bucketMs: bucketMsFor(totalMs / (SERIES_POINTS_MAX - phases.length)) };
}

/** An interval between samples, stretched for a long run. */
export function intervalIn({ totalMs }: Pick<RunPlan, "totalMs">, intervalMs: number): number {
  return intervalMs * Math.max(1, Math.floor(totalMs / FULLY_SAMPLED_MS_MAX));
}

/** 1, 2 or 5 times a power of ten. */
function bucketMsFor(leastMs: number): number {
  const wantedMs = Math.max(SERIES_BUCKET_MS_MIN, leastMs);
  const power = 10 ** Math.floor(Math.log10(wantedMs));
  return [1, 2, 5, 10].map((digit) => digit * power).find((ms) => ms >= wantedMs) ?? power * 10;
}

/** Whether a time since the start of the load is in a recorded phase. */
export function isRecordedAt({ phases }: Pick<RunPlan, "phases">, atMs: number): boolean {
  return phases.some(({ recorded, fromMs, durationMs }) => recorded && fromMs <= atMs && atMs < fromMs + durationMs);
}
