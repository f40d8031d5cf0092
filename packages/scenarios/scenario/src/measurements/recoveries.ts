// When each region was behind, and what each fault cost it: how long it took to catch up, and how far it was behind until then.
import type { Region } from "@kvorum/base";
import { RAFT_TIMING, SILENT_ELECTION_TIMEOUTS } from "@kvorum/replica";
import type { FaultRow, Recovery, RegionBacklog } from "@kvorum/report";
import {
  BACKLOG_CALM_MS,
  BACKLOGS_PER_BUCKET_MAX,
  CAUGHT_UP_MARGIN_MS,
  DELAY_RESOLUTION_SHARE,
  FELL_BEHIND_MS,
} from "../limits.ts";
import { intervalIn, type RunPlan } from "../schema/run-plan.ts";
import { peakExposureOf, roundMs } from "./exposure.ts";
import type { ReplicaRecord } from "./replica-record.ts";
import type { RunRecord } from "./run-record.ts";

/** On virtual time a wiped replica is empty in the instant in which its fault ends. Covers rounding, in ms. */
const SAME_INSTANT_MS = 0.001;
/** A demoted voter receives no entries until it becomes a learner, after at most about this long. */
const DEMOTION_MS = SILENT_ELECTION_TIMEOUTS * RAFT_TIMING.electionTimeoutMs;

/** @param rttMs the configured round trip between two regions */
export function recoveriesOf(
  record: RunRecord,
  faults: readonly FaultRow[],
  rttMs: (a: Region, b: Region) => number,
): readonly Recovery[] {
  const { history, originAtMs, loadEndMs, endMs } = record;
  const byRegion = [...Map.groupBy(record.replicas, ({ region }) => region)];
  return [...faults.entries()]
    .filter(([, { failure }]) => failure === null)
    .flatMap(([fault, { name, atMs, endedAtMs }]) =>
      byRegion.map(([region, replicas]): Recovery => {
        const fromMs = originAtMs + atMs;
        const healedAtMs = Math.min(originAtMs + (endedAtMs ?? Infinity), endMs);
        const normalMs = normalLagMsOf(record, region, healedAtMs, rttMs);
        const isDemoted = history.primaryRegionAt(fromMs) === region && history.primaryRegionAt(healedAtMs) !== region;
        const behindAtMs = isDemoted ? findBehindAfterDemotion(record, replicas, healedAtMs, normalMs) : healedAtMs;
        const caughtUpAtMs = Math.max(
          ...replicas.map((replica) => findCaughtUp(record, replica, behindAtMs, normalMs)),
        );
        const toMs = Math.min(caughtUpAtMs, endMs);
        const peakLagMs = roundMs(Math.max(...replicas.map((replica) => peakLagMsOf(record, [replica], fromMs, toMs))));
        return {
          fault,
          name,
          region,
          // A backlog drains faster once the load has ended, so a later catch-up would understate the time.
          catchUpMs: caughtUpAtMs <= Math.max(healedAtMs, loadEndMs) ? roundMs(caughtUpAtMs - healedAtMs) : null,
          peakLagMs,
          // A region that the fault made the primary had its delay until then.
          fellBehind: peakLagMs > Math.max(normalMs, delayedLagMsOf(record, region, fromMs)) + FELL_BEHIND_MS,
          peakExposure: peakExposureOf(record, region, fromMs, toMs),
          neededSnapshot: replicas.some((replica) => replica.stepsBetween("snapshot", fromMs, toMs).length > 0),
        };
      }),
    );
}

/** The periods in which a whole region was behind. A datacenter whose journal ends early is left out, since its lag is unknown. */
export function backlogsOf(
  record: RunRecord,
  plan: RunPlan,
  rttMs: (a: Region, b: Region) => number,
): readonly RegionBacklog[] {
  const { originAtMs, loadEndMs, endMs } = record;
  // Lag grows no faster than time, so samples at this interval see every period whose peak counts.
  const everyMs = intervalIn(plan, FELL_BEHIND_MS);
  const times = Array.from({ length: (loadEndMs - originAtMs) / everyMs + 2 }, (_, i) =>
    Math.min(originAtMs + i * everyMs, loadEndMs),
  );
  const known = record.replicas.filter((replica) => replica.reaches(endMs));
  return [...Map.groupBy(known, ({ region }) => region)].flatMap(([region, replicas]) => {
    const samples = times.map((atMs) => {
      const normalMs = normalLagMsOf(record, region, atMs, rttMs);
      return { atMs, normalMs, excessMs: lagBeforeMs(record, replicas, atMs) - normalMs };
    });
    return periodsBehind(samples, plan).flatMap(({ first, last, next }) => {
      const fromMs = Math.max(originAtMs, first.atMs - Math.min(first.excessMs, everyMs));
      const toMs = Math.min(
        next?.atMs ?? endMs,
        ...replicas.map((replica) => findCaughtUp(record, replica, last.atMs, last.normalMs)),
      );
      const peakLagMs = roundMs(peakLagMsOf(record, replicas, fromMs, toMs));
      return peakLagMs > first.normalMs + FELL_BEHIND_MS
        ? { region, fromMs: roundMs(fromMs - originAtMs), toMs: next ? roundMs(toMs - originAtMs) : null, peakLagMs }
        : [];
    });
  });
}

/** The most lag at which a region counts as caught up. */
function normalLagMsOf(
  record: RunRecord,
  region: Region,
  atMs: number,
  rttMs: (a: Region, b: Region) => number,
): number {
  const linkMs = rttMs(record.history.primaryRegionAt(atMs), region);
  return Math.max(linkMs, delayedLagMsOf(record, region, atMs)) + CAUGHT_UP_MARGIN_MS;
}

/** The most lag that a deliberate delay explains. */
function delayedLagMsOf({ history, delayMsOf }: RunRecord, region: Region, atMs: number): number {
  return history.primaryRegionAt(atMs) === region ? 0 : delayMsOf(region) * (1 + DELAY_RESOLUTION_SHARE);
}

/**
 * The runs of samples whose lag exceeds the normal one, each with the sample that follows it. A link near its capacity has
 * thousands, so only the highest of those that begin in one bucket of the series are kept.
 */
export function periodsBehind<Sample extends { readonly atMs: number; readonly excessMs: number }>(
  samples: readonly Sample[],
  { bucketMs }: RunPlan,
): readonly {
  readonly first: Sample;
  readonly last: Sample;
  readonly next: Sample | undefined;
  readonly excessMsMax: number;
}[] {
  const periods: { first: Sample; last: Sample; next: Sample | undefined; excessMsMax: number }[] = [];
  for (const [i, sample] of samples.entries()) {
    if (sample.excessMs > 0) {
      const pauseMs = sample.atMs - (periods.at(-1)?.next?.atMs ?? -Infinity);
      const { first = sample, excessMsMax = 0 } = (pauseMs < BACKLOG_CALM_MS ? periods.pop() : undefined) ?? {};
      periods.push({ first, last: sample, next: samples[i + 1], excessMsMax: Math.max(excessMsMax, sample.excessMs) });
    }
  }
  return [...Map.groupBy(periods, ({ first }) => Math.floor(first.atMs / bucketMs)).values()]
    .flatMap((inBucket) => inBucket.sort((a, b) => b.excessMsMax - a.excessMsMax).slice(0, BACKLOGS_PER_BUCKET_MAX))
    .sort((a, b) => a.first.atMs - b.first.atMs);
}

/**
 * A former primary region is still current when a planned failover ends, and falls behind while its voters become learners.
 * @returns the last time at which it was behind on a commit of that period; `demotedAtMs` if it never was
 */
function findBehindAfterDemotion(
  record: RunRecord,
  replicas: readonly ReplicaRecord[],
  demotedAtMs: number,
  normalMs: number,
): number {
  const untilMs = Math.min(demotedAtMs + DEMOTION_MS + normalMs + FELL_BEHIND_MS, record.endMs);
  const steps = replicas.flatMap((replica) => replica.stepsBetween("furthest", demotedAtMs, untilMs));
  return [...steps.map(({ atMs }) => atMs), untilMs]
    .filter((atMs) => lagBeforeMs(record, replicas, atMs) > normalMs)
    .reduce((lastMs, atMs) => Math.max(lastMs, atMs), demotedAtMs);
}

/** The first time from `fromMs` on at which the oldest entry that it lacks is no older than `normalMs`; Infinity if there is none. */
function findCaughtUp({ history, endMs }: RunRecord, replica: ReplicaRecord, fromMs: number, normalMs: number): number {
  if (history.backlogOf(replica.positionBefore("applied", fromMs + SAME_INSTANT_MS), fromMs).ageMs <= normalMs) {
    return fromMs;
  }
  const steps = replica.stepsBetween("applied", fromMs, endMs);
  return steps.find((step) => history.backlogOf(step, step.atMs).ageMs <= normalMs)?.atMs ?? Infinity;
}

/**
 * Peak lag, of a region or of one datacenter: the greatest age of the oldest commit that none of these replicas had applied.
 * Lag falls only when an entry is applied, and when a new epoch abandons what a replica lacks.
 */
export function peakLagMsOf(
  record: RunRecord,
  replicas: readonly ReplicaRecord[],
  fromMs: number,
  toMs: number,
): number {
  const steps = replicas.flatMap((replica) => replica.stepsBetween("furthest", fromMs, toMs).map(({ atMs }) => atMs));
  const epochStarts = record.history.epochStartsMs.filter((atMs) => fromMs < atMs && atMs < toMs);
  return [...steps, ...epochStarts, toMs].reduce(
    (peakMs, atMs) => Math.max(peakMs, lagBeforeMs(record, replicas, atMs)),
    0,
  );
}

/** The lag of the most advanced of these replicas just before `atMs`. */
function lagBeforeMs({ history }: RunRecord, replicas: readonly ReplicaRecord[], atMs: number): number {
  return Math.min(
    ...replicas.map((replica) => history.backlogOf(replica.positionBefore("furthest", atMs), atMs).ageMs),
  );
}
