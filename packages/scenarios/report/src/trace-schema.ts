// The events of a run: faults, outages, failovers, write traces and stale reads. Times are ms since the start of the
// load.

import type { SpaceTime } from "@kvorum/drawing";
import { z } from "zod";
import { countOf, ms } from "./distribution-schema.ts";
import { rangesSchema, uncertaintyField } from "./uncertainty.ts";

/** The contract's fields, and what is there beyond them. */
export const faultSchema = z
  .strictObject({
    atMs: ms,
    kind: z.string(),
    /** The resolved target: a place, or two joined by an arrow. */
    target: z.string(),
    name: z.string().nullable(),
    /** When it was healed, or completed if it needs no healing; null if it stayed active or failed. */
    endedAtMs: ms.nullable(),
    detail: z.string(),
    /** Why the injection failed; null if it succeeded. */
    failure: z.string().nullable(),
  })
  .readonly();
export type FaultRow = z.output<typeof faultSchema>;

/** What a fault cost a region, from its injection until the region's slowest datacenter had caught up. */
export const recoverySchema = z
  .strictObject({
    /** The fault's position in `faults`, and its name. */
    fault: countOf,
    name: z.string().nullable(),
    region: z.string(),
    /** Counted from the end of the fault; null: the region did not catch up while the load ran. */
    catchUpMs: ms.nullable(),
    peakLagMs: ms,
    /** Whether that peak was well above the normal lag. Absent from the reports of earlier releases. */
    fellBehind: z.boolean().optional(),
    /** What the region lacked, as in the series; null for the primary region. */
    peakExposure: z
      .strictObject({ entries: countOf, bytes: countOf.nullable(), ageMs: ms.nullable() })
      .readonly()
      .nullable(),
    neededSnapshot: z.boolean(),
    ...uncertaintyField,
  })
  .readonly();
export type Recovery = z.output<typeof recoverySchema>;

/** A period in which the lag of even the most advanced datacenter of a region was above normal. */
export const backlogSchema = z
  .strictObject({
    region: z.string(),
    fromMs: ms,
    /** Null: it was still behind when the load ended. */
    toMs: ms.nullable(),
    /** Until it had caught up, even if that was after the load. */
    peakLagMs: ms,
    ...uncertaintyField,
  })
  .readonly();
export type RegionBacklog = z.output<typeof backlogSchema>;

/** From the injection of a `lag` fault until its regions had caught up, or the load ended. Overlapping ones are merged. */
export const lagPeriodSchema = z
  .strictObject({
    fromMs: ms,
    toMs: ms,
    /** Of the faults' targets. */
    regions: z.array(z.string()).readonly(),
    /** The client regions that are among those, read from one of them, or had a failure. Only recorded phases count. */
    clients: z
      .array(
        z
          .strictObject({
            region: z.string(),
            /** The operations that were due in the period. */
            succeeded: countOf,
            failed: countOf,
            /** Those served in the period; of which these are certain to have been stale, and these can have been. */
            eventualReads: countOf,
            staleMin: countOf,
            staleMax: countOf,
          })
          .readonly(),
      )
      .readonly(),
  })
  .readonly();
export type LagPeriod = z.output<typeof lagPeriodSchema>;

export const outageSchema = z
  .strictObject({
    /** The region of the probing client, or without a probe of the clients whose writes show it: the length of an outage depends on the client's distance. */
    region: z.string(),
    /** When the first strong write that failed was issued. */
    atMs: ms,
    /** To the acknowledgement of the first that succeeded; null: none did until the end. */
    rtoMs: ms.nullable(),
    /**
     * The breakdown: until a voter campaigned, until a leader was elected, until a write was acknowledged; null without
     * an election.
     */
    detectMs: ms.nullable(),
    electMs: ms.nullable(),
    firstCommitMs: ms.nullable(),
    /** The fault that it is attributed to; null if none was close in time. */
    fault: z.string().nullable(),
    /** Set if the region wrote too rarely for exact times. Absent from the reports of earlier releases. */
    unmeasured: z.strictObject({ bounds: rangesSchema }).readonly().optional(),
    ...uncertaintyField,
  })
  .readonly();
export type Outage = z.output<typeof outageSchema>;

/** When and where a failed check's bound was exceeded: of the groups of samples that met the same faults, the largest. */
export const violationSchema = z
  .strictObject({
    /** What the samples are of. */
    metric: z.string(),
    regions: z.array(z.string()).readonly(),
    fromMs: ms,
    /** Null: it had not ended when the load did. */
    toMs: ms.nullable(),
    /** The positions in `faults` of those that were active, or from which a region was recovering. */
    faults: z.array(countOf).readonly(),
    /** Whether other samples exceeded the bound too. */
    hasOthers: z.boolean(),
  })
  .readonly();
export type Violation = z.output<typeof violationSchema>;

export const failoverSchema = z
  .strictObject({
    atMs: ms,
    toRegion: z.string(),
    forced: z.boolean(),
    epoch: countOf,
    ...uncertaintyField,
    /** Null: planned. */
    certificate: z
      .strictObject({
        entries: countOf,
        /** Null: no disk of the old voters could be read. */
        commits: countOf.nullable(),
        bytes: countOf.nullable(),
        oldestAgeMs: ms.nullable(),
        /** From the oldest lost commit to the newest. Absent from the reports of earlier releases. */
        spanMs: ms.nullable().optional(),
        versionstamps: z.array(z.string()).readonly(),
      })
      .readonly()
      .nullable(),
  })
  .readonly();
export type FailoverRow = z.output<typeof failoverSchema>;

const stepSchema = z
  .strictObject({
    place: z.string(),
    what: z.enum([
      "sent",
      "appended",
      "flushed",
      "committed",
      "received",
      "applied",
      "acknowledged",
      "read",
      "answered",
    ]),
    atMs: ms,
  })
  .readonly();

/** The diagram of one write or violation, with all its participants. */
export const spaceTimeSchema = z
  .strictObject({
    title: z.string(),
    sentence: z.string(),
    places: z.array(z.string()).readonly(),
    steps: z.array(stepSchema).readonly(),
    arrows: z.array(z.tuple([countOf, countOf]).readonly()).readonly(),
  })
  .readonly() satisfies z.ZodType<SpaceTime>;

const staleExampleSchema = z
  .strictObject({
    key: z.string(),
    clientRegion: z.string(),
    reader: z.string(),
    datacenter: z.string(),
    readAtMs: ms,
    /** 20 hex digits: the state that the read saw, and the first version that it missed. */
    readAtVersionstamp: z.string(),
    newerVersionstamp: z.string(),
    committedAtMs: ms,
    /** The client that wrote it; null if unknown. */
    writer: z.string().nullable(),
    stalenessMs: ms,
    versionsMissed: countOf,
    violation: z.enum(["read-your-writes", "monotonic-reads"]).nullable(),
  })
  .readonly();
export type StaleExample = z.output<typeof staleExampleSchema>;

/** Eventual reads of one client region under one first part of the key. */
export const staleGroupSchema = z
  .strictObject({
    keyPrefix: z.string(),
    region: z.string(),
    reads: countOf,
    stale: countOf,
    stalenessMsP50: ms,
    stalenessMsMax: ms,
    /** The worst first. */
    examples: z.array(staleExampleSchema).readonly(),
  })
  .readonly();
export type StaleGroup = z.output<typeof staleGroupSchema>;

export const workloadRowSchema = z
  .strictObject({
    name: z.string(),
    kind: z.string(),
    region: z.string(),
    /** What it counted, by name; docs/reference/scenarios.md says what each means. */
    counts: z.record(z.string(), z.number()).readonly(),
    ...uncertaintyField,
  })
  .readonly();
export type WorkloadRow = z.output<typeof workloadRowSchema>;
