// Schemas shared by many parts of a scenario file: durations, names, places.
import { DURATION_PATTERN, findDurationMs, formatDuration } from "@kvorum/base";
import { z } from "zod";
import { DURATION_MS_MAX } from "./limits.ts";

const DURATION_RULE = "a duration is a number and its unit, such as 30s, 250ms or 1m30s";

/** A duration with its unit, such as 30s, 250ms or 1m30s; its output is in ms. */
export const durationText = z
  .string(DURATION_RULE)
  .regex(DURATION_PATTERN, DURATION_RULE)
  .transform((text) => findDurationMs(text) ?? 0)
  .refine((durationMs) => durationMs <= DURATION_MS_MAX, `a duration is at most ${formatDuration(DURATION_MS_MAX)}`);

/** A duration above zero. */
export const positiveDurationText = durationText.refine(
  (durationMs) => durationMs > 0,
  "a duration must be longer than 0s",
);

/** The name of a phase, a workload or a fault, used in expectations and in the report. */
export const nameText = z
  .string()
  .regex(/^[a-z][a-z0-9-]{0,62}$/, "a name has lower-case letters, digits and hyphens, letter first");

/** The name of a function workload, which may be that of its function. */
export const functionNameText = z
  .string()
  .regex(/^[A-Za-z][\w-]{0,62}$/, "a name has letters, digits, hyphens and underscores, letter first");

export const regionText = z.string().describe("a region of the link matrix");

export const percentNumber = z.number().min(0).max(100);

/** A list whose length is checked before its elements, so that an oversized one is rejected at once. */
export function listUpTo<Member extends z.ZodType>(
  countMax: number,
  member: Member,
  { needsOne = false } = {},
): z.ZodType<readonly z.output<Member>[], readonly z.input<Member>[]> {
  const list = (needsOne ? z.array(member).min(1) : z.array(member)).max(countMax).readonly();
  const counted = z.preprocess((value, context) => {
    if (Array.isArray(value) && value.length > countMax) {
      context.addIssue(`at most ${countMax} of them, found ${value.length}`);
    }
    return value;
  }, list);
  // The input is a list, although a preprocessed schema's type does not say so.
  return counted as z.ZodType<readonly z.output<Member>[], readonly z.input<Member>[]>;
}
