// The schema of report.json. Fields beyond the contract are for report.html and for people; consumers may ignore them.

import { ROUND_TRIP_ORIGINS } from "@kvorum/wan";
import { z } from "zod";
import { builtInTopicOf } from "./check-title.ts";
import { answerSchema } from "./citations.ts";
import { countOf, distributionSchema, ms } from "./distribution-schema.ts";
import {
  functionMetricsSchema,
  functionSchema,
  missedCronJobSchema,
  otherOperationsSchema,
  waitingMessagesSchema,
} from "./function-schema.ts";
import { readsServedSchema, regionMetricsSchema, regionSchema, servingReplicaSchema } from "./region-schema.ts";
import { routeMetricsSchema, routeSchema } from "./route-schema.ts";
import { seriesSchema } from "./series-schema.ts";
import { timeAboveSchema } from "./time-above.ts";
import {
  backlogSchema,
  failoverSchema,
  faultSchema,
  lagPeriodSchema,
  outageSchema,
  recoverySchema,
  spaceTimeSchema,
  staleGroupSchema,
  violationSchema,
  workloadRowSchema,
} from "./trace-schema.ts";
import { rangesSchema, uncertaintyField } from "./uncertainty.ts";

const trafficFields = {
  bytes: countOf,
  bytesPerSecond: countOf,
  /** Share of the time that the link spent sending. */
  utilizationPercent: z.number().min(0).max(100),
  ...uncertaintyField,
};

const linkTrafficSchema = z.strictObject({ from: z.string(), to: z.string(), ...trafficFields });
export type LinkTraffic = Readonly<z.output<typeof linkTrafficSchema>>;

/** The totals between regions. Set only in a sampled run in which a fault leaves it to chance which datacenters carry them. */
const regionLinksField = { regionLinks: z.array(linkTrafficSchema.readonly()).readonly().optional() };

const resourceSchema = z.enum(["cpu", "disk"]);

const machineRowSchema = z
  .strictObject({
    datacenter: z.string(),
    resource: resourceSchema,
    utilizationPercent: trafficFields.utilizationPercent,
    ...uncertaintyField,
  })
  .readonly();
export type MachineRow = z.output<typeof machineRowSchema>;

/** A period in which demand exceeded a link's capacity, with its traffic then. Earlier releases do not give the times. */
const saturationSchema = linkTrafficSchema
  .omit({ bytes: true })
  .extend({
    phase: z.string(),
    fromMs: ms.optional(),
    toMs: ms.optional(),
    lagGrowthMsPerSecond: z.number(),
    /** Set if a datacenter's CPU or disk was overloaded instead of a link. `from` and `to` then both name that datacenter. */
    resource: resourceSchema.optional(),
  })
  .readonly();
export type Saturation = z.output<typeof saturationSchema>;

const linkSchema = z
  .strictObject({
    from: z.string(),
    to: z.string(),
    configuredRttMs: ms,
    /** Of `configuredRttMs`. Absent if no delay is emulated, and from the reports of earlier releases. */
    origin: z.enum(ROUND_TRIP_ORIGINS).optional(),
    /** Set if `origin` is `derived`. */
    isEstimated: z.literal(true).optional(),
    /** The median; null if there was no response. */
    measuredRttMs: ms.nullable(),
    /** For a low-bandwidth link: the transmission time that a round trip may add. */
    transmissionMs: ms.optional(),
    /** For a link with more than the default jitter: the standard deviation of its one-way delay. */
    jitterMs: ms.optional(),
    /** The fastest round trip in any attempt. Set only if the median is outside the tolerance. */
    fastestRttMs: ms.optional(),
    /** Of the recorded phases. Absent from the reports of earlier releases. */
    ...z.object(trafficFields).partial().shape,
  })
  .readonly();
export type LinkRow = z.output<typeof linkSchema>;

const roundTripSchema = z
  .strictObject({ a: z.string(), b: z.string(), rttMs: ms, origin: z.enum(ROUND_TRIP_ORIGINS) })
  .readonly();

const verdictSchema = z.enum(["passed", "failed", "inconclusive"]);
/** Of a check, a run, a set of seeds or a point of a sweep. */
export type Verdict = z.output<typeof verdictSchema>;

const checkSchema = z
  .strictObject({
    name: z.string(),
    /**
     * False only if the check failed. An inconclusive check is also `ok`, so that it does not fail the run: use
     * `outcomeOf` to tell it from a pass.
     */
    ok: z.boolean(),
    detail: z.string(),
    /** Why the run could not decide the check. Unless it is `ok`, that failed the run. */
    notJudged: z.string().optional(),
    /** Of a failed check. Absent if its metric has no time, and from the reports of earlier releases. */
    violation: violationSchema.optional(),
    /** For programs. Absent from the reports of earlier releases, so readers use `outcomeOf`. */
    verdict: verdictSchema.optional(),
  })
  .readonly();
/** The result of checking one metric against its expectation. */
export type Check = z.output<typeof checkSchema>;

export function outcomeOf({ ok, notJudged }: Check): Verdict {
  if (!ok) {
    return "failed";
  }
  return notJudged === undefined ? "passed" : "inconclusive";
}

/**
 * Marks a check that failed for a reason outside the cluster as inconclusive, also for consumers that read only `ok`
 * and `detail`.
 */
export function leaveUnchecked(check: Check, reason: string): Check {
  return { ...check, ok: true, detail: `inconclusive: ${check.detail}`, notJudged: reason };
}

/** Fails an inconclusive check. It keeps its reason, which tells it from a missed bound. */
export function requireDecided(check: Check): Check {
  return outcomeOf(check) === "inconclusive"
    ? { ...check, ok: false, detail: `${check.detail}; ${check.notJudged}` }
    : check;
}

/** A check that examined nothing is inconclusive. */
export function requireExamined(
  count: number,
  check: Check,
  reason = "no operation completed that it could examine",
): Check {
  return check.ok && count === 0 ? leaveUnchecked(check, reason) : check;
}

/** Acknowledged commits, verified reads by level, and what the checkers found in them. */
const consistencySchema = z
  .strictObject({
    commits: countOf,
    strong: countOf,
    session: countOf,
    bounded: countOf,
    eventual: countOf,
    /** Successful reads of which the checkers could verify no key. Absent from the reports of earlier releases. */
    unverifiedReads: countOf.optional(),
    unknownOutcomes: countOf,
    violations: z.array(z.strictObject({ checker: z.string(), message: z.string() }).readonly()).readonly(),
  })
  .readonly();
export type ConsistencyRow = z.output<typeof consistencySchema>;

/** How late the processes woke during the recorded phases. Nodes of releases before 0.4 give no samples. */
const schedulingSchema = z
  .strictObject({
    runnerMs: distributionSchema,
    nodesMs: distributionSchema,
    /** The estimated delay of an operation that one node serves alone, and of one that involves other nodes. */
    addedMs: z.strictObject({ local: distributionSchema, replicated: distributionSchema }).readonly(),
  })
  .readonly();
export type Scheduling = z.output<typeof schedulingSchema>;

/** A workload's ramp from a file. The points are not stored. */
const rampFileSchema = z
  .strictObject({
    workload: z.string(),
    /** As the scenario names it. */
    file: z.string(),
    column: z.string(),
    perMs: ms,
    multiplier: z.number(),
    /** The file's time at the start of the load, with a zone if the file has one. */
    startsAt: z.iso.datetime({ local: true, offset: true }),
    stepMs: ms,
    points: countOf,
    /** Those of the points that the file lacks, and what replaced them. */
    missingPoints: countOf,
    missing: z.enum(["interpolate", "zero"]).nullable(),
    ratePerSecondMax: z.number(),
  })
  .readonly();
export type RampFileRow = z.output<typeof rampFileSchema>;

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
            /** The deliberate delay of the region while it was not the primary. Absent without one. */
            replicationDelayMs: ms.optional(),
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
    /**
     * Empty if the phase was not recorded. An entry belongs to the phase in which it committed, and a read to the phase in
     * which it was served.
     */
    regions: z.array(regionMetricsSchema).readonly(),
    links: z.array(linkTrafficSchema.readonly()).readonly().optional(),
    ...regionLinksField,
    functions: z.array(functionMetricsSchema).readonly().optional(),
    routes: z.array(routeMetricsSchema).readonly().optional(),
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
    /** The measured time: the sum of the recorded phases. */
    durationMs: ms,
    /** Wall-clock time, even for a run on virtual time. */
    startedAt: z.iso.datetime(),
    /** The date at which virtual time started. Absent if the scenario sets none. */
    startDate: z.iso.datetime().optional(),
    /** Whether the run was stopped early; its metrics cover the completed part. */
    aborted: z.boolean(),
    /** Set if the machine was busy or its disk slow: why this run's latencies are unreliable. */
    busy: z.string().optional(),
    /** The cluster's own faults and settings, before the run and after it. Absent if it had none before. */
    conditions: z
      .strictObject({ before: z.array(z.string()).readonly(), after: z.array(z.string()).readonly() })
      .readonly()
      .optional(),
    /** Absent on virtual time. */
    scheduling: schedulingSchema.optional(),
    /** The datacenters' flushes without injected delays, if they shared this machine's disk and it was slow. */
    slowFlushMs: distributionSchema.optional(),
    /** Bounds on the error of a time between two clocks. Absent if the datacenters read the runner's clock. */
    clockError: z.strictObject({ toRunnerMs: ms, betweenNodesMs: ms }).readonly().optional(),
    /** The datacenters of each process that had several (--processes). Absent if none had. */
    sharedProcesses: z.array(z.array(z.string()).readonly()).readonly().optional(),
    /** Set in a sampled run: the scenario's duration over the simulated time, rounded up. */
    scale: countOf.optional(),
    /** What limits the meaning of the results; absent if nothing does. */
    warnings: z.array(z.string()).readonly().optional(),
    /** Among the regions with datacenters, and from the clients to them. Absent like a link's `origin`. */
    roundTrips: z.array(roundTripSchema).readonly().optional(),
    versions: z.strictObject({ kvorum: z.string(), node: z.string() }).readonly(),
    /** The command that reproduces this run. */
    command: z.string(),
    /** Absent if there are none. Text and charts show times as dates of the first. */
    rampFiles: z.array(rampFileSchema).readonly().optional(),
    /** The paragraphs that every format begins with. Absent from the reports of earlier releases. */
    answer: answerSchema.optional(),
    topology: topologySchema,
    links: z.array(linkSchema).readonly(),
    ...regionLinksField,
    /** Empty: no link was overloaded in a recorded phase. Absent from the reports of earlier releases. */
    saturation: z.array(saturationSchema).readonly().optional(),
    /** Of the recorded phases, in a simulated run with a machine profile. */
    machines: z.array(machineRowSchema).readonly().optional(),
    regions: z.array(regionSchema).readonly(),
    phases: z.array(phaseSchema).readonly(),
    /** Append to durable in two datacenters, at the leaders. */
    quorumMs: distributionSchema,
    durability: z
      .strictObject({
        acknowledged: countOf,
        /** Acknowledged, but not in the surviving log. */
        lost: countOf,
        /** The lost writes that no lost-write certificate lists. */
        lostUncertified: countOf,
        datacentersDurableAtAckMin: countOf,
      })
      .readonly(),
    /** Absent from the reports of earlier releases. */
    consistency: consistencySchema.optional(),
    /** Metrics of the whole run that are known only within bounds; absent if there are none. */
    unmeasured: z.strictObject({ bounds: rangesSchema }).readonly().optional(),
    ...uncertaintyField,
    faults: z.array(faultSchema).readonly(),
    /** For each injected fault and each region with datacenters. Absent from the reports of earlier releases. */
    recoveries: z.array(recoverySchema).readonly().optional(),
    /** The periods in which a whole region was behind. Absent from the reports of earlier releases. */
    backlogs: z.array(backlogSchema).readonly().optional(),
    /** Absent without a `lag` fault. */
    lagPeriods: z.array(lagPeriodSchema).readonly().optional(),
    /** One per expectation on `timeAboveMs` for which something was measured; absent if there is none. */
    timesAbove: z.array(timeAboveSchema).readonly().optional(),
    /** As one region saw them. */
    outages: z.array(outageSchema).readonly(),
    /** Those of every other region that wrote. They count in no metric. Absent without a forced failover. */
    otherOutages: z.array(outageSchema).readonly().optional(),
    /** The regions whose outages were looked for. Absent like `otherOutages`, and from the reports of earlier releases. */
    writingRegions: z.array(z.string()).readonly().optional(),
    failovers: z.array(failoverSchema).readonly(),
    /** The datacenters that stored a quarantined branch at the end. Absent without a forced failover, and from the reports of earlier releases. */
    quarantinedIn: z.array(z.string()).readonly().optional(),
    workloads: z.array(workloadRowSchema).readonly(),
    /** Absent without function workloads. */
    functions: z.array(functionSchema).readonly().optional(),
    /** The requests that functions sent with app.fetch. Absent if there were none, and from the reports of earlier releases. */
    routes: z.array(routeSchema).readonly().optional(),
    /** The queue handlers and cron jobs of a script, over the whole run. Absent if none ran. */
    jobs: z.array(functionSchema).readonly().optional(),
    /** Each is also among the `warnings`. Absent if there are none. */
    missedCronJobs: z.array(missedCronJobSchema).readonly().optional(),
    /** Each is also among the `warnings`. Absent if there are none, and from the reports of earlier releases. */
    waitingMessages: z.array(waitingMessagesSchema).readonly().optional(),
    /** Set beside `functions`, except by release 0.7, which counted each call of a function as an operation. */
    otherOperations: z.array(otherOperationsSchema).readonly().optional(),
    series: seriesSchema,
    /** The eventual reads of each client region, by the replica that served them. Absent from a sampled run, and from the reports of earlier releases. */
    servedBy: z.array(servingReplicaSchema).readonly().optional(),
    /** The reads and watches that each region's replicas served, in the whole run. Absent like `servedBy`. */
    readsServed: z.array(readsServedSchema).readonly().optional(),
    /** Set if a user's script made eventual reads outside the primary region, and nothing added to the network's lag or bounded it. */
    isBestCaseLag: z.literal(true).optional(),
    staleGroups: z.array(staleGroupSchema).readonly(),
    spaceTimes: z.array(spaceTimeSchema).readonly(),
    checks: z.array(checkSchema).readonly(),
    /** The worst of the checks. Absent from the reports of earlier releases. */
    verdict: verdictSchema.optional(),
  })
  .readonly();

/** All results of a run. */
export type Report = z.output<typeof reportSchema>;

/** The parts of a report that are computed from the measurements of a run. */
export type Measured = Pick<
  Report,
  | "topology"
  | "links"
  | "regionLinks"
  | "machines"
  | "saturation"
  | "regions"
  | "phases"
  | "quorumMs"
  | "durability"
  | "unmeasured"
  | "uncertainty"
  | "faults"
  | "recoveries"
  | "backlogs"
  | "lagPeriods"
  | "timesAbove"
  | "outages"
  | "otherOutages"
  | "failovers"
  | "workloads"
  | "functions"
  | "routes"
  | "jobs"
  | "otherOperations"
  | "series"
  | "servedBy"
  | "staleGroups"
  | "spaceTimes"
>;

/** Whether no check failed. */
export function isReportOk(report: Report): boolean {
  return report.checks.every((check) => check.ok);
}

/** The built-in checks first, then those of a script's code: their failure can be why an expectation failed. */
export function failedChecksOf({ checks }: Pick<Report, "checks">): readonly Check[] {
  const rankOf = ({ name }: Check): number =>
    [builtInTopicOf(name) !== undefined, name.startsWith("script: "), /^(function|job) /.test(name), true].indexOf(
      true,
    );
  return checks.filter(({ ok }) => !ok).sort((a, b) => rankOf(a) - rankOf(b));
}

export function worstVerdict(verdicts: readonly Verdict[]): Verdict {
  return (["failed", "inconclusive"] as const).find((it) => verdicts.includes(it)) ?? "passed";
}

export function runVerdictOf({ checks }: Pick<Report, "checks">): Verdict {
  return worstVerdict(checks.map(outcomeOf));
}
