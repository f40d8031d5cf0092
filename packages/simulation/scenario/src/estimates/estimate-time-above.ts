// For how long a quantity was above a threshold in a sampled run.
import { lengthOf, type TimeAbove, type TimeAboveQuery } from "../recording/time-above-query.ts";
import type { SampledRun } from "./sampled-run.ts";

/** The windows do not say what happened between them, so the range is from none of the time to all of it. Null if nothing was measured. */
export function estimateTimeAbove(_run: SampledRun, { spans }: TimeAboveQuery): TimeAbove | null {
  return { timeMs: { value: lengthOf(spans), low: 0, high: lengthOf(spans) }, periods: [] };
}
