// The time range that the timeline shows.
import type { TimeState } from "../../protocol/update.ts";

export interface TimeRange {
  readonly fromMs: number;
  readonly toMs: number;
}

/** The initial length of the axis. */
const LENGTH_MS_MIN = 10_000;
/**
 * The axis grows in steps so that curves do not move in between: by this much at first, later by a tenth of its length.
 */
const STEP_MS_MIN = 5_000;
const STEPS_MAX = 10;
/**
 * The window for a live cluster, which may be days old. The playground shows everything, since it can rewind to any
 * time.
 */
const RUNNING_MS_MAX = 300_000;

/** Where the axis ends. */
export function reachOf({ endMs }: Pick<TimeState, "endMs">): number {
  const doublings = Math.max(0, Math.ceil(Math.log2(endMs / (STEP_MS_MIN * STEPS_MAX))));
  const stepMs = STEP_MS_MIN * 2 ** doublings;
  return Math.max(LENGTH_MS_MIN, Math.ceil(endMs / stepMs) * stepMs);
}

export function timeRangeTo(reachMs: number, { isVirtual }: Pick<TimeState, "isVirtual">): TimeRange {
  return { fromMs: isVirtual ? 0 : Math.max(0, reachMs - RUNNING_MS_MAX), toMs: reachMs };
}

/** A time's position on the axis, clamped to 0..1. */
export function shareOf(atMs: number, { fromMs, toMs }: TimeRange): number {
  return Math.min(1, Math.max(0, (atMs - fromMs) / (toMs - fromMs)));
}
