// When each region was behind, and what each fault cost it: how long it took to catch up, and how far it was behind until then.
import { countBefore, type Region } from "@kvorum/base";
import { RAFT_TIMING, SILENT_ELECTION_TIMEOUTS } from "@kvorum/replica";
import type { FaultRow, Recovery, RegionBacklog } from "@kvorum/report";
import {
  BACKLOGS_PER_BUCKET_MAX,
  CAUGHT_UP_MARGIN_MS,
  DELAY_RESOLUTION_SHARE,
  FELL_BEHIND_MS,
  RECOVERY_IDLE_MS_MAX,
} from "../limits.ts";
import type { ReplicaRecord } from "../recording/replica-record.ts";
import { intervalIn, type RunPlan } from "../run-plan.ts";
import type { Commit } from "./commit-history.ts";
import { peakExposureOf, roundMs } from "./exposure.ts";
import type { RunRecord } from "./run-record.ts";

/** A region's backlog ends once its lag is normal for this long, in ms: near a link's capacity, lag crosses the line many times. */
const BACKLOG_CALM_MS = 500;
/** On virtual time a wiped replica is empty in the instant in which its fault ends. Covers rounding, in ms. */
const SAME_INSTANT_MS = 0.001;
/** A demoted voter receives no entries until it becomes a learner, after at most about this long. */
const DEMOTION_MS = SILENT_ELECTION_TIMEOUTS * RAFT_TIMING.electionTimeoutMs;

interface FaultPeriod {
  readonly fromMs: number;
  readonly healedAtMs: number;
}

/** The commits on either side of a fault's end. */
interface ClosingCommits {
  readonly last: Commit | undefined;
  readonly next: Commit | undefined;
}

/** What the faults that outlast one leave to its recovery. */
interface OtherFaults {
  /** When the first of them began. */
  readonly otherFromMs: number;
  readonly closing: ClosingCommits;
}

/** @param rttMs the configured round trip between two regions */
export function recoveriesOf(
  record: RunRecord,
  faults: readonly FaultRow[],
  rttMs: (a: Region, b: Region) => number,
): readonly Recovery[] {
  const { history, originAtMs, loadEndMs, endMs } = record;
  const byRegion = [...Map.groupBy(record.replicas, ({ region }) => region)];
  const periodOf = ({ atMs, endedAtMs }: FaultRow): FaultPeriod => ({
    fromMs: originAtMs + atMs,
    healedAtMs: Math.min(originAtMs + (endedAtMs ?? Infinity), endMs),
  });
  const periods = faults.filter(({ kind, failure }) => failure === null && kind !== "heal").map(periodOf);
  return [...faults.entries()]
    .filter(([, { failure }]) => failure === null)
    .flatMap(([fault, row]) => {
      const { fromMs, healedAtMs } = periodOf(row);
      // Of two faults, at most one outlasts the other. So one of their recoveries covers the time after both.
      const outlasting = periods.filter(
        (other) => other.healedAtMs > healedAtMs || (other.fromMs === healedAtMs && other.fromMs > fromMs),
      );
      const enclosing = outlasting.filter((other) => other.fromMs <= fromMs);
      const enclosedUntilMs = Math.min(...enclosing.map((other) => other.healedAtMs));
      const boundBy = (others: readonly FaultPeriod[]): OtherFaults => {
        const otherFromMs = Math.min(...others.map((other) => other.fromMs));
        return { otherFromMs, closing: findClosingCommits(record, healedAtMs, otherFromMs) };
      };
      const [allFaults, laterFaults] = [
        boundBy(outlasting),
        boundBy(outlasting.filter((it) => !enclosing.includes(it))),
      ];
      return byRegion.map(([region, replicas]): Recovery => {
        const normalMs = normalLagMsOf(record, region, healedAtMs, rttMs);
        const isDemoted = history.primaryRegionAt(fromMs) === region && history.primaryRegionAt(healedAtMs) !== region;
        const behindAtMs = isDemoted ? findBehindAfterDemotion(record, replicas, healedAtMs, normalMs) : healedAtMs;
        const linkMs = rttMs(history.primaryRegionAt(healedAtMs), region);
        const findEndBeside = (others: OtherFaults, replica: ReplicaRecord): number =>
          findEarliestEnd(record, replica, { ...others, healedAtMs, normalMs, linkMs });
        // A fault that was active all along takes over the lag only of a replica that stays behind until its end.
        const othersOf = (replica: ReplicaRecord): OtherFaults =>
          findCaughtUp(record, replica, findEndBeside(laterFaults, replica), normalMs) < enclosedUntilMs
            ? laterFaults
            : allFaults;
        const findEnd = (replica: ReplicaRecord): number => findEndBeside(othersOf(replica), replica);
        const findAllCaughtUp = (sinceMs: (replica: ReplicaRecord) => number): number =>
          Math.max(...replicas.map((replica) => findCaughtUp(record, replica, sinceMs(replica), normalMs)));
        const caughtUpAtMs = findAllCaughtUp((replica) =>
          findLastBehind(record, replica, { fromMs: behindAtMs, toMs: findEnd(replica), normalMs }),
        );
        // Each replica has its own end: while one still holds entries, the next fault may have stopped another.
        const toMsOf = (replica: ReplicaRecord): number => Math.min(Math.max(caughtUpAtMs, findEnd(replica)), endMs);
        // A delay holds back neither flushes nor snapshots. Those of the next fault are not this one's, just because it began within the delay.
        const shippedAtMs = Math.min(
          Math.max(...replicas.map(toMsOf)),
          Math.max(
            Math.min(...replicas.map((replica) => othersOf(replica).otherFromMs)),
            findAllCaughtUp(() => behindAtMs),
          ),
        );
        const peakLagMs = roundMs(Math.max(...replicas.map((it) => peakLagMsOf(record, [it], fromMs, toMsOf(it)))));
        return {
          fault,
          name: row.name,
          region,
          // A backlog drains faster once the load has ended, so a later catch-up would understate the time.
          catchUpMs: caughtUpAtMs <= Math.max(healedAtMs, loadEndMs) ? roundMs(caughtUpAtMs - healedAtMs) : null,
          peakLagMs,
          // A region that the fault made the primary had its delay until then.
          fellBehind: peakLagMs > Math.max(normalMs, delayedLagMsOf(record, region, fromMs)) + FELL_BEHIND_MS,
          peakExposure: peakExposureOf(record, region, fromMs, shippedAtMs),
          neededSnapshot: replicas.some((replica) => replica.stepsBetween("snapshot", fromMs, shippedAtMs).length > 0),
        };
      });
    });
}

/** A commit that is made once another fault has begun says nothing about this one. */
function findClosingCommits({ history }: RunRecord, healedAtMs: number, otherFromMs: number): ClosingCommits {
  const next = history.commits.find(({ earliestMs, isAbandoned }) => earliestMs > healedAtMs && !isAbandoned);
  return {
    last: history.commits.findLast(({ earliestMs, isAbandoned }) => earliestMs <= healedAtMs && !isAbandoned),
    next: next !== undefined && next.earliestMs < otherFromMs ? next : undefined,
  };
}

/**
 * A fault may show only after its end: messages are still in flight, a replica has yet to find the new leader, or a deliberate delay
 * hides that entries are missing. So a recovery lasts at least until the replica has applied the first commit after the fault.
 * It does not wait for that commit through a long idle time, nor through lag that begins under another fault.
 */
function findEarliestEnd(
  record: RunRecord,
  replica: ReplicaRecord,
  recovery: OtherFaults & Readonly<Record<"healedAtMs" | "normalMs" | "linkMs", number>>,
): number {
  const { history } = record;
  const { closing, healedAtMs, otherFromMs, normalMs, linkMs } = recovery;
  const lastAppliedAtMs = findApplied(record, replica, closing.last);
  const idleFromMs = Math.max(healedAtMs, lastAppliedAtMs - delayedLagMsOf(record, replica.region, healedAtMs));
  const isNextSoon = (closing.next?.earliestMs ?? Infinity) <= idleFromMs + RECOVERY_IDLE_MS_MAX;
  const appliedAtMs = isNextSoon ? findApplied(record, replica, closing.next) : lastAppliedAtMs;
  if (appliedAtMs <= otherFromMs) {
    return appliedAtMs;
  }
  if (otherFromMs >= healedAtMs) {
    // What was already overdue when the next fault began is this one's, even if a delay still hid it.
    const unreceived = history.backlogOf(replica.positionBefore("received", otherFromMs), otherFromMs);
    if (unreceived.ageMs > linkMs + CAUGHT_UP_MARGIN_MS || lagBeforeMs(record, [replica], otherFromMs) > normalMs) {
      return appliedAtMs;
    }
  }
  const sharedFromMs = Math.max(healedAtMs, otherFromMs);
  const stepsMs = replica.stepsBetween("furthest", sharedFromMs, appliedAtMs).map(({ atMs }) => atMs);
  const lateAtMs = stepsMs.find((atMs) => lagBeforeMs(record, [replica], atMs) > normalMs) ?? Infinity;
  return stepsMs.findLast((atMs) => atMs < lateAtMs) ?? sharedFromMs;
}

/** When the replica first had the commit; the end of the run if it never did, and -Infinity without a commit. */
function findApplied({ history, endMs }: RunRecord, replica: ReplicaRecord, commit: Commit | undefined): number {
  if (commit === undefined) {
    return -Infinity;
  }
  const steps = replica.steps.furthest;
  return steps[countBefore(steps, (step) => !history.covers(step, commit))]?.atMs ?? endMs;
}

/** The last time up to `toMs` at which the replica applied an entry later than `normalMs`; `fromMs` if it never did. */
function findLastBehind(
  record: RunRecord,
  replica: ReplicaRecord,
  { fromMs, toMs, normalMs }: Readonly<Record<"fromMs" | "toMs" | "normalMs", number>>,
): number {
  const steps = replica.stepsBetween("furthest", fromMs, toMs);
  return steps.findLast(({ atMs }) => lagBeforeMs(record, [replica], atMs) > normalMs)?.atMs ?? fromMs;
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
