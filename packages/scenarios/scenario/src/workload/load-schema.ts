// The fields common to all workloads: their clients, region, active phases, and a constant or ramped rate.
import { mustExist } from "@kvorum/base";
import { z } from "zod";
import { durationText, nameText, positiveDurationText } from "../common-schema.ts";
import { CLIENTS_PER_WORKLOAD_MAX, RAMP_POINTS_MAX, RATE_PER_SECOND_MAX } from "../limits.ts";
import { findTimestamp } from "./timestamp.ts";

const rampPoints = z
  .array(
    z
      .strictObject({
        at: durationText.describe("since the start of the load"),
        ratePerSecond: z
          .number()
          .min(0)
          .max(RATE_PER_SECOND_MAX)
          .describe("the rate at that time, interpolated linearly from the previous point"),
      })
      .transform(({ at, ...rest }) => ({ ...rest, atMs: at }))
      .readonly(),
  )
  .min(2)
  .max(RAMP_POINTS_MAX)
  .readonly()
  .refine((points) => points.every(({ atMs }, i) => i === 0 || atMs > (points[i - 1]?.atMs ?? 0)), {
    error: "the points of a ramp are in the order of time",
  });

export type RampPoint = z.output<typeof rampPoints>[number];

const PER_RULE = "1s if the values are rates per second, or the period in which each was counted, such as 5m";
const FROM_RULE = "a date such as 2026-05-04 or 2026-05-04 18:00";

const rampFileFields = z.strictObject({
  file: z.string().min(1).describe("a CSV file of times and values, relative to the scenario's file"),
  column: z
    .union([z.string(), z.int().min(1)])
    .optional()
    .describe("its heading, or its number from 1; default: the only column of numbers"),
  per: positiveDurationText.describe(PER_RULE),
  multiplier: z.number().gt(0).default(1).describe("every value is multiplied by this"),
  missing: z
    .enum(["interpolate", "zero"])
    .optional()
    .describe("what replaces absent rows and blank cells; default: the file is refused if it has any"),
  from: z
    .string(`expected ${FROM_RULE}`)
    .refine((text) => /^\d{4}-/.test(text) && findTimestamp(text, "day-first") !== null, `expected ${FROM_RULE}`)
    .optional()
    .describe(`where the load starts in the file: ${FROM_RULE}; default: the first time that all files have`),
});

export interface RampFile extends z.output<typeof rampFileFields> {
  /** Null only during validation, until the file has been read. */
  readonly read: {
    /** Each rate is held until the next point. */
    readonly points: readonly RampPoint[];
    readonly heading: string;
    /** The file's time at the start of the load, in ISO 8601, with a zone if the file has one. */
    readonly startsAt: string;
    readonly stepMs: number;
    readonly missingPoints: number;
  } | null;
}

/** A count per period and a rate per second look alike, so the error for an absent unit says what to write. */
const rampFile = z
  .preprocess((fields: z.input<typeof rampFileFields>, context) => {
    if (typeof fields === "object" && fields !== null && "file" in fields && fields.per === undefined) {
      context.addIssue({ code: "custom", message: `state the unit of the file's values with per: ${PER_RULE}` });
    }
    return fields;
  }, rampFileFields)
  .transform((fields): RampFile => ({ ...fields, read: null }));

/** Empty without a ramp. */
export function pointsOf(ramp: readonly RampPoint[] | RampFile = []): readonly RampPoint[] {
  return "file" in ramp ? mustExist(ramp.read ?? undefined, `the points of ${ramp.file}`).points : ramp;
}

/** A workload as the runner takes it. One that lists several regions has become one per region. */
export type InOneRegion<Workload> = Workload & { readonly clientRegion: string };

export const loadFields = {
  name: nameText.optional().describe("for expectations and the report; default: its kind and number"),
  clientRegion: z
    .union([
      z.string(),
      z
        .array(z.string())
        .min(1)
        .readonly()
        .refine((regions) => new Set(regions).size === regions.length, "a region is listed twice"),
    ])
    .describe(
      "a region of the link matrix, which need not have a datacenter; a list runs the workload in each, at its full rate",
    ),
  clients: z.int().min(1).max(CLIENTS_PER_WORKLOAD_MAX).default(1).describe("SDK clients that share the rate"),
  phases: z.array(nameText).min(1).readonly().optional().describe("the phases in which it runs; default: all"),
  ratePerSecond: z
    .number()
    .gt(0)
    .max(RATE_PER_SECOND_MAX)
    .optional()
    .describe("operations per second, open loop: started on schedule whether or not the previous one has completed"),
  ramp: z
    .union([rampPoints, rampFile])
    .optional()
    .describe(
      "a changing rate, instead of ratePerSecond: a file, or points; constant before the first point and after the last",
    ),
  rampRepeatsEvery: positiveDurationText
    .optional()
    .describe("the ramp's period, such as 24h; the rate goes from its last point to the next period's first"),
  arrivals: z
    .enum(["poisson", "fixed"])
    .default("poisson")
    .describe("intervals between operations: exponentially distributed, or constant"),
};

/** The refinement that every workload gets, with its error message. */
export const ONE_RATE = [
  (fields: { readonly ratePerSecond?: number | undefined; readonly ramp?: unknown }): boolean =>
    (fields.ratePerSecond === undefined) !== (fields.ramp === undefined),
  "a workload has a ratePerSecond or a ramp",
] as const;
