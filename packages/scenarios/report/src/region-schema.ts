// One client region in a report: what its clients saw, and how far its datacenters were behind.

import { z } from "zod";
import { cdfSchema, countOf, distributionSchema, ms } from "./distribution-schema.ts";
import { rangesSchema, uncertaintyField } from "./uncertainty.ts";

const staleReadFields = { reads: countOf, stale: countOf, stalenessMs: distributionSchema, versionsMissedMax: countOf };

/** Reads that missed what their own client had written, or had seen before: audited over the whole run. */
const violationFields = { readYourWrites: countOf, monotonicReads: countOf };

/**
 * Samples that are known only within bounds. The metrics count each at its upper bound, or, if it has none, at the time that the
 * run waited for it.
 */
const unmeasuredSchema = z
  .strictObject({
    /** Entries, counted at each datacenter of the region. */
    entries: countOf,
    reads: countOf,
    probes: countOf,
    /** The shortest time that the run waited for one of those probes. */
    probesWaitedMsMin: ms.optional(),
    /** A datacenter's journal could not be read to the end, so data at risk and recoveries are upper bounds. */
    isJournalMissing: z.literal(true).optional(),
    /** The least and the most that each affected metric can be. */
    bounds: rangesSchema,
  })
  .readonly();

const caveatSchema = z.enum(["failed", "scheduling", "few_samples"]);
export type Caveat = z.output<typeof caveatSchema>;
export const caveatsSchema = z.record(z.string(), z.array(caveatSchema).readonly()).readonly();

/** The metrics of a client region over some interval. */
const metricFields = {
  writeMs: distributionSchema,
  strongReadMs: distributionSchema,
  eventualReadMs: distributionSchema,
  sessionReadMs: distributionSchema,
  boundedReadMs: distributionSchema,
  listMs: distributionSchema,
  /** Reads and a checked write that belong together, including all retries. */
  transactionMs: distributionSchema,
  /** From the acknowledgement of an enqueue, or its due time, to a listener's handler. */
  queueDeliveryMs: distributionSchema,
  /** From the acknowledgement of a write to the watcher's notification. */
  watchMs: distributionSchema,
  /** Every entry, at the datacenters of this region; null where there is no learner. */
  replicationLagMs: distributionSchema.nullable(),
  shipLagMs: distributionSchema.nullable(),
  durableLagMs: distributionSchema.nullable(),
  /** Null without probes. */
  timeToVisibleMs: distributionSchema.nullable(),
  staleReads: z.strictObject(staleReadFields).readonly(),
  /** Successful and failed operations, with failures counted by error code. */
  operations: z
    .strictObject({
      succeeded: countOf,
      failed: countOf,
      errors: z.record(z.string(), countOf).readonly(),
      /** The failed calls within functions, by code. A function may handle such a failure. Absent if `errors` has the same counts. */
      callErrors: z.record(z.string(), countOf).readonly().optional(),
      /** A latency's percentiles include these operations and calls, and its `count` does not. Absent if none failed. */
      failedByMetric: z.record(z.string(), countOf).readonly().optional(),
    })
    .readonly(),
  /** Probes that a reader of this region did not see in time. */
  probesUnseen: countOf,
  /** Absent if everything was measured. */
  unmeasured: unmeasuredSchema.optional(),
  ...uncertaintyField,
  /** By percentile, such as `writeMs.p99`: why it does not describe the cluster's latency. Absent from the reports of earlier releases. */
  caveats: caveatsSchema.optional(),
};

export const regionMetricsSchema = z.strictObject({ region: z.string(), ...metricFields }).readonly();
export type RegionMetrics = z.output<typeof regionMetricsSchema>;

/** P(visible after t): how likely a read so long after the acknowledgement returns the write. */
export const visibilitySchema = z
  .array(
    z
      .strictObject({
        afterMs: ms,
        /** Null without probes. */
        measured: z.number().min(0).max(1).nullable(),
        /** From the link matrix and its jitter alone. */
        predicted: z.number().min(0).max(1),
      })
      .readonly(),
  )
  .readonly();
export type Visibility = z.output<typeof visibilitySchema>;

export const regionSchema = z
  .strictObject({
    region: z.string(),
    ...metricFields,
    staleReads: z.strictObject({ ...staleReadFields, ...violationFields }).readonly(),
    /** The longest of its recoveries; null: it did not catch up under load. Absent without faults or datacenters. */
    catchUpMs: ms.nullable().optional(),
    /** By metric name; those without a sample are omitted. */
    cdf: z.record(z.string(), cdfSchema).readonly(),
    visibility: visibilitySchema,
  })
  .readonly();
export type RegionRow = z.output<typeof regionSchema>;

/** The eventual reads of a client region that one replica served. */
export const servingReplicaSchema = z
  .strictObject({
    /** Of the clients. */
    region: z.string(),
    datacenter: z.string(),
    reads: countOf,
    /** The reads that are certain to have been stale, and those that can have been. */
    staleMin: countOf,
    staleMax: countOf,
    /** From a stale read until this replica had applied every version that the read missed. Only of the reads for which that is known. */
    freshAfterMs: distributionSchema,
  })
  .readonly();
export type ServingReplica = z.output<typeof servingReplicaSchema>;

/** What the replicas of one region served, at any consistency level. Probes do not count. */
export const readsServedSchema = z
  .strictObject({
    region: z.string(),
    /** A response to a watch counts as one. */
    reads: countOf,
    /** The eventual reads among them that a script or its application made. */
    eventualOfScript: countOf,
  })
  .readonly();
