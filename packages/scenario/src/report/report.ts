// The report of a run: the contract of report.json, as a schema. Fields beyond the contract are for report.html
// and for people; a reader of the contract need not know them.
import { z } from "zod";
import { countOf, distributionSchema, ms } from "./distribution-schema.ts";
import { regionFiguresSchema, regionSchema } from "./region-schema.ts";
import { seriesSchema } from "./series-schema.ts";
import {
  failoverSchema,
  faultSchema,
  outageSchema,
  spaceTimeSchema,
  staleGroupSchema,
  workloadRowSchema,
} from "./trace-schema.ts";

const trafficFields = {
  bytes: countOf,
  bytesPerSecond: countOf,
  /** Share of the time that the link spent sending. */
  utilizationPercent: z.number().min(0).max(100),
};

const linkTrafficSchema = z.strictObject({ from: z.string(), to: z.string(), ...trafficFields });
export type LinkTraffic = Readonly<z.output<typeof linkTrafficSchema>>;

/** A full link whose receiver falls ever further behind. Its traffic is that of the second half of the phase. */
const saturationSchema = linkTrafficSchema
  .omit({ bytes: true })
  .extend({ phase: z.string(), lagGrowthMsPerSecond: z.number() })
  .readonly();
export type Saturation = z.output<typeof saturationSchema>;

const linkSchema = z
  .strictObject({
    from: z.string(),
    to: z.string(),
    configuredRttMs: ms,
    /** Median; null: nothing came back. */
    measuredRttMs: ms.nullable(),
    /** Of a link with little bandwidth: how much longer a round trip may take for its bytes. */
    transmissionMs: ms.optional(),
    /** Of a link whose median is off: its fastest round trip in any attempt. */
    fastestRttMs: ms.optional(),
    /** Of the recorded phases. Absent from the reports of earlier releases. */
    ...z.object(trafficFields).partial().shape,
  })
  .readonly();
export type LinkRow = z.output<typeof linkSchema>;

const checkSchema = z
  .strictObject({
    name: z.string(),
    /** False: it failed. True: it did not; it holds, or nobody can say, and then `notJudged` is there. */
    ok: z.boolean(),
    detail: z.string(),
    /** Why nobody can say. */
    notJudged: z.string().optional(),
  })
  .readonly();
/** One verdict: a figure against what was expected of it. */
export type Check = z.output<typeof checkSchema>;

/** What has become of a check. */
export type CheckOutcome = "holds" | "failed" | "not_judged";

export function outcomeOf({ ok, notJudged }: Check): CheckOutcome {
  return notJudged === undefined ? (ok ? "holds" : "failed") : "not_judged";
}

/** A check that fails for a reason that lies outside of the cluster. Readers that know `ok` and `detail` alone are told too. */
export function leaveUnchecked(check: Check, reason: string): Check {
  return { ...check, ok: true, detail: `not judged: ${check.detail}`, notJudged: reason };
}

/** A check that examined nothing is inconclusive. */
export function requireExamined(count: number, check: Check): Check {
  return check.ok && count === 0 ? leaveUnchecked(check, "no operation completed that it could examine") : check;
}

/** Acknowledged commits, successful reads by level, and what the checkers found in them. */
const consistencySchema = z
  .strictObject({
    commits: countOf,
    strong: countOf,
    session: countOf,
    bounded: countOf,
    eventual: countOf,
    unknownOutcomes: countOf,
    violations: z.array(z.strictObject({ checker: z.string(), message: z.string() }).readonly()).readonly(),
  })
  .readonly();
export type ConsistencyRow = z.output<typeof consistencySchema>;

const roleSchema = z.enum(["leader", "follower", "candidate", "pre_candidate", "learner"]);

const topologySchema = z
  .strictObject({
    name: z.string(),
    primaryRegion: z.string(),
    regions: z
      .array(
        z
          .strictObject({
            region: z.string(),
            datacenters: z.array(z.strictObject({ datacenter: z.string(), role: roleSchema }).readonly()).readonly(),
          })
          .readonly(),
      )
      .readonly(),
  })
  .readonly();
export type ReportTopology = z.output<typeof topologySchema>;

const phaseSchema = z
  .strictObject({
    name: z.string(),
    /** Since the start of the load. */
    fromMs: ms,
    toMs: ms,
    recorded: z.boolean(),
    /** Empty when it was not recorded. Verdicts on reads count in the phase in which they were reached. */
    regions: z.array(regionFiguresSchema).readonly(),
    links: z.array(linkTrafficSchema.readonly()).readonly().optional(),
  })
  .readonly();
export type PhaseRow = z.output<typeof phaseSchema>;

export const reportSchema = z
  .strictObject({
    schemaVersion: z.literal(1),
    scenario: z.string(),
    title: z.string(),
    description: z.string(),
    seed: countOf,
    mode: z.enum(["live", "sim"]),
    /** Time that counts: the sum of the recorded phases. */
    durationMs: ms,
    /** Of the machine's clock, also where time was virtual. */
    startedAt: z.iso.datetime(),
    /** Whether the run was stopped before its end; its figures cover what was done. */
    aborted: z.boolean(),
    /** Why times measured in this run are not the cluster's own: its machine was busy. Left out: they are. */
    busy: z.string().optional(),
    versions: z.strictObject({ kvorum: z.string(), node: z.string() }).readonly(),
    /** What repeats this run. */
    command: z.string(),
    topology: topologySchema,
    links: z.array(linkSchema).readonly(),
    /** Empty: every recorded phase reached a steady state. Absent from the reports of earlier releases. */
    saturation: z.array(saturationSchema).readonly().optional(),
    regions: z.array(regionSchema).readonly(),
    phases: z.array(phaseSchema).readonly(),
    /** Append to durable in two datacenters, at the leaders. */
    quorumMs: distributionSchema,
    durability: z
      .strictObject({
        acknowledged: countOf,
        /** Acknowledged and not in the log that continues. */
        lost: countOf,
        /** Of those, what no certificate of a forced failover names. */
        lostUncertified: countOf,
        datacentersDurableAtAckMin: countOf,
      })
      .readonly(),
    /** Absent from the reports of earlier releases. */
    consistency: consistencySchema.optional(),
    faults: z.array(faultSchema).readonly(),
    outages: z.array(outageSchema).readonly(),
    failovers: z.array(failoverSchema).readonly(),
    workloads: z.array(workloadRowSchema).readonly(),
    series: seriesSchema,
    staleGroups: z.array(staleGroupSchema).readonly(),
    spaceTimes: z.array(spaceTimeSchema).readonly(),
    checks: z.array(checkSchema).readonly(),
  })
  .readonly();

/** Everything that a run found out. */
export type Report = z.output<typeof reportSchema>;

/** Whether no check failed. */
export function isReportOk(report: Report): boolean {
  return report.checks.every((check) => check.ok);
}
