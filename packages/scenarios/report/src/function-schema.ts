// A function workload in a report: one row per name and client region.
import { z } from "zod";
import { cdfSchema, countOf, distributionSchema, ms } from "./distribution-schema.ts";
import { caveatsSchema } from "./region-schema.ts";
import { rangesSchema } from "./uncertainty.ts";

export const metricFields = {
  name: z.string(),
  region: z.string(),
  /** From the scheduled start until the function has returned. Its percentiles include the failed operations, and its `count` does not. */
  functionMs: distributionSchema,
  failed: countOf,
  /** The commits that were decided, and those of them whose check failed. Absent from the reports of earlier releases. */
  commits: countOf.optional(),
  conflicts: countOf.optional(),
  /** To the primary region, per operation that succeeded; null if none did. Concurrent calls each count. */
  roundTrips: z.strictObject({ p50: z.number(), max: countOf }).readonly().nullable(),
  /** The percentiles that failed operations leave open, and `lost` if some writes could not be looked up. */
  unmeasured: z.strictObject({ bounds: rangesSchema }).readonly().optional(),
  caveats: caveatsSchema,
};

export const functionMetricsSchema = z.strictObject(metricFields).readonly();
export type FunctionMetrics = z.output<typeof functionMetricsSchema>;

/** The exceptions of one kind, place and message. */
const exceptionSchema = z
  .strictObject({
    /** The error's name, and the code of a KvorumError. */
    kind: z.string(),
    text: z.string(),
    /** `file:line`; null if the exception has no stack. */
    place: z.string().nullable(),
    isAssertion: z.boolean(),
    /** When its operation was due, since the start of the load. */
    firstAtMs: ms,
    count: countOf,
    /** Set if `count` includes other messages than `text`, which is the first. Before 0.13.0, any count may include them. */
    hasOtherTexts: z.literal(true).optional(),
  })
  .readonly();
export type FunctionException = z.output<typeof exceptionSchema>;

/** Requests that followed the same redirects. */
const redirectSchema = z
  .strictObject({
    /** Of the redirects, in their order. */
    statuses: z.array(z.number()).readonly(),
    /** The path to which the last one led; null for the less frequent of many paths. */
    target: z.string().nullable(),
    /** Of the response from there, which the row's `statuses` count; null if none arrived. */
    finalStatus: z.number().nullable(),
    count: countOf,
  })
  .readonly();

export const functionSchema = z
  .strictObject({
    ...metricFields,
    /** The operations that succeeded, and of which an acknowledged write was lost; in any phase. */
    lost: countOf,
    /** Those operations by the `file:line` of their first lost write. */
    lostAt: z.array(z.strictObject({ place: z.string().nullable(), count: countOf }).readonly()).readonly(),
    exceptions: z.array(exceptionSchema).readonly(),
    /** The final responses that the operations got or returned, by their status; absent if there were none. */
    statuses: z.record(z.string(), countOf).readonly().optional(),
    /** Those of them that `app.fetch` got, by route. */
    routeStatuses: z
      .array(z.strictObject({ route: z.string(), status: z.number(), count: countOf }).readonly())
      .readonly()
      .optional(),
    /** The most frequent first; absent if no request followed a redirect. */
    redirects: z.array(redirectSchema).readonly().optional(),
    /**
     * The longest sequence of calls that the median operation waited for: of any calls, of commits and strong reads, and of those and
     * bounded reads, with their tightest bound. A sweep calculates the latency of other placements from it.
     */
    sequentialCalls: z
      .strictObject({ all: countOf, strong: countOf, strongOrBounded: countOf, maxStalenessMs: ms.nullable() })
      .readonly()
      .optional(),
    cdf: cdfSchema,
  })
  .readonly();
export type FunctionRow = z.output<typeof functionSchema>;

/** A cron job that the application registered, and of which the run has no result. */
export const missedCronJobSchema = z
  .strictObject({
    /** As given to Deno.cron. */
    name: z.string(),
    reason: z.enum(["not_due", "never_due", "stopped", "registered_late", "unfinished"]),
    /** Its next date; null unless the reason is `not_due`. */
    dueAt: z.string().nullable(),
    /** With this `startDate`, the scenario runs it. Null without `dueAt`, and on a real cluster. */
    startDate: z.string().nullable(),
  })
  .readonly();
export type MissedCronJob = z.output<typeof missedCronJobSchema>;

/** The queue messages that one line of a script's code enqueued, and that were still waiting for one reason when the run ended. */
export const waitingMessagesSchema = z
  .strictObject({
    /** `file:line`; null if the call's stack has none. */
    place: z.string().nullable(),
    reason: z.enum([
      "not_due",
      "not_delivered",
      "unfinished",
      "timed_out",
      "awaits_retry",
      "enqueued_late",
      "recurring",
    ]),
    count: countOf,
    /** From the end of the run until the last of them was due; null unless the reason is `not_due`. */
    dueInMs: ms.nullable(),
  })
  .readonly();
export type WaitingMessages = z.output<typeof waitingMessagesSchema>;

/** A latency metric of a region, such as `writeMs`, without the calls of functions. Its `count` includes the failed operations. */
export const otherOperationsSchema = z
  .strictObject({
    region: z.string(),
    name: z.string(),
    latencyMs: distributionSchema,
    unmeasured: metricFields.unmeasured,
  })
  .readonly();
export type OtherOperations = z.output<typeof otherOperationsSchema>;
