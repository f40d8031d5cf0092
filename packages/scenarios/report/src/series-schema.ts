// Time series, one point per bucket. Times are ms since the start of the load. Replica and exposure points hold the
// worst sample of their bucket, and no bucket spans two phases, so the maximum of the run and of each phase is
// preserved.

import { z } from "zod";
import { countOf, ms } from "./distribution-schema.ts";
import { uncertaintyField } from "./uncertainty.ts";

const clientPoint = z
  .strictObject({
    atMs: ms,
    succeeded: countOf,
    failed: countOf,
    /** Calls that failed within a script's functions, which may have handled that. Absent if there are none. */
    failedCalls: countOf.optional(),
    /** Percentiles of the operations of this bucket; null if there were none. */
    writeMsP50: ms.nullable(),
    writeMsP99: ms.nullable(),
    strongReadMsP50: ms.nullable(),
    strongReadMsP99: ms.nullable(),
    eventualReadMsP50: ms.nullable(),
    eventualReadMsP99: ms.nullable(),
  })
  .readonly();
export type ClientPoint = z.output<typeof clientPoint>;

const clientsSchema = z
  .array(z.strictObject({ region: z.string(), points: z.array(clientPoint).readonly() }).readonly())
  .readonly();

const replicaPoint = z
  .strictObject({
    atMs: ms,
    /** Null: the replica does not respond. */
    lagEntries: countOf.nullable(),
    /** Null: unknown. */
    freshnessAgeMs: ms.nullable(),
    role: z.string().nullable(),
  })
  .readonly();
export type ReplicaPoint = z.output<typeof replicaPoint>;

const exposurePoint = z
  .strictObject({
    atMs: ms,
    /** Committed, and on no disk of the region. */
    entries: countOf,
    /** Null if unknown, as when an emptied disk lacks entries from before the run. */
    bytes: countOf.nullable(),
    /** The age of the oldest; null if unknown. */
    ageMs: ms.nullable(),
    ...uncertaintyField,
  })
  .readonly();
export type ExposurePoint = z.output<typeof exposurePoint>;

const lagPoint = z.strictObject({ atMs: ms, lagMs: ms.nullable() }).readonly();

export const seriesSchema = z
  .strictObject({
    /**
     * The bucket width in ms; a point is at its bucket's start. Replica and exposure buckets are cut at the end of a
     * phase.
     */
    bucketMs: ms,
    /** An operation counts when it was due, as in the metrics. That attributes it to its phase and to its fault. */
    clients: clientsSchema,
    /**
     * The same operations when they ended, for the charts. A period in which none did has an empty point at either end. Absent from a
     * sampled run, and from the reports of earlier releases.
     */
    completions: clientsSchema.optional(),
    replicas: z
      .array(z.strictObject({ datacenter: z.string(), points: z.array(replicaPoint).readonly() }).readonly())
      .readonly(),
    /**
     * The age of the oldest commit that a replica had not applied, if that ever differs from its region's exposure; null where it is
     * unknown. Absent if no replica's does, and from a sampled run.
     */
    lateReplicas: z
      .array(z.strictObject({ datacenter: z.string(), points: z.array(lagPoint).readonly() }).readonly())
      .readonly()
      .optional(),
    /** What would be lost if the primary region vanished at that moment, per region that it is shipped to. */
    exposure: z
      .array(z.strictObject({ region: z.string(), points: z.array(exposurePoint).readonly() }).readonly())
      .readonly(),
  })
  .readonly();
export type Series = z.output<typeof seriesSchema>;
