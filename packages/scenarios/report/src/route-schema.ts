// A route of a script's application in a report: one row per route and the region whose copy handled its requests.
import { z } from "zod";
import { cdfSchema, distributionSchema } from "./distribution-schema.ts";
import { metricFields } from "./function-schema.ts";

/** The weakest first. */
export const READ_LEVELS = ["eventual", "bounded", "session", "strong"] as const;

const routeFields = {
  /** Such as `GET /product/:id`. */
  name: z.string(),
  region: z.string(),
  /** From the request until its response's body has ended. Its percentiles include the failed requests, and its `count` does not. */
  routeMs: distributionSchema,
  failed: metricFields.failed,
  /** To the primary region and in sequence, per request that succeeded; null if none did. Concurrent calls count as one. */
  roundTrips: metricFields.roundTrips,
  /** Null if it read nothing. */
  weakestRead: z.enum(READ_LEVELS).nullable(),
  unmeasured: metricFields.unmeasured,
  caveats: metricFields.caveats,
};

export const routeMetricsSchema = z.strictObject(routeFields).readonly();
export type RouteMetrics = z.output<typeof routeMetricsSchema>;

export const routeSchema = z.strictObject({ ...routeFields, cdf: cdfSchema }).readonly();
export type RouteRow = z.output<typeof routeSchema>;
