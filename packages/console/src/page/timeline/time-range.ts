// The time range that the timeline shows.
import type { TimeState } from "../../protocol/update.ts";

export interface TimeRange {
  readonly fromMs: number;
  readonly toMs: number;
}

/** At the beginning the axis is this long already. */
const LENGTH_MS_MIN = 10_000;
/** The axis grows by steps, so that curves stand still in between: of this length at first, and of a tenth of the whole later. */
const STEP_MS_MIN = 5_000;
const STEPS_MAX = 10;
/** Of a running cluster, which may be days old. One's own time is shown whole, since one can go back to any moment of it. */
const RUNNING_MS_MAX = 300_000;

/** Where the axis ends. */
export function reachOf({ endMs }: Pick<TimeState, "endMs">): number {
  const doublings = Math.max(0, Math.ceil(Math.log2(endMs / (STEP_MS_MIN * STEPS_MAX))));
  const stepMs = STEP_MS_MIN * 2 ** doublings;
  return Math.max(LENGTH_MS_MIN, Math.ceil(endMs / stepMs) * stepMs);
}

export function timeRangeTo(reachMs: number, { isOurs }: Pick<TimeState, "isOurs">): TimeRange {
  return { fromMs: isOurs ? 0 : Math.max(0, reachMs - RUNNING_MS_MAX), toMs: reachMs };
}

/** Where a moment lies, 0..1; what is outside lies at the nearer end. */
export function shareOf(atMs: number, { fromMs, toMs }: TimeRange): number {
  return Math.min(1, Math.max(0, (atMs - fromMs) / (toMs - fromMs)));
}
