// The fields common to all workloads: their clients, region, active phases, and a constant or ramped rate.
import { z } from "zod";
import { durationText, nameText, positiveDurationText, regionText } from "../common-schema.ts";
import { CLIENTS_PER_WORKLOAD_MAX, RAMP_POINTS_MAX, RATE_PER_SECOND_MAX } from "../limits.ts";

const ramp = z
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

export type RampPoint = z.output<typeof ramp>[number];

export const loadFields = {
  name: nameText.optional().describe("for expectations and the report; default: its kind and number"),
  clientRegion: regionText.describe("a region of the link matrix; it need not have a datacenter"),
  clients: z.int().min(1).max(CLIENTS_PER_WORKLOAD_MAX).default(1).describe("SDK clients that share the rate"),
  phases: z.array(nameText).min(1).readonly().optional().describe("the phases in which it runs; default: all"),
  ratePerSecond: z
    .number()
    .gt(0)
    .max(RATE_PER_SECOND_MAX)
    .optional()
    .describe("operations per second, open loop: started on schedule whether or not the previous one has completed"),
  ramp: ramp
    .optional()
    .describe("a changing rate, instead of ratePerSecond; constant before the first point and after the last"),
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
