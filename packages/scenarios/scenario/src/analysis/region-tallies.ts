// Lag and stale reads per region, for each recorded phase and for the whole run. An entry counts in the phase of its commit, and a
// read in the phase in which it was served.
import { countBefore, type DatacenterId, type Region } from "@kvorum/base";
import { DurationHistogram } from "@kvorum/measurements";
import type { Report } from "@kvorum/report";
import type { EventualRead } from "../recording/eventual-reads.ts";
import type { ReplicaRecord } from "../recording/replica-record.ts";
import type { RunPlan } from "../run-plan.ts";
import { BoundedDurations } from "./bounded-durations.ts";
import type { Commit, CommitHistory } from "./commit-history.ts";
import { type Missed, MissedVersions } from "./missed-versions.ts";
import type { RunRecord } from "./run-record.ts";

export class RegionTally {
  readonly lag = { received: new BoundedDurations(), flushed: new BoundedDurations(), applied: new BoundedDurations() };
  readonly staleness = new BoundedDurations();
  reads = 0;
  /** The reads that are certain to have been stale, and those that can have been. */
  staleMin = 0;
  staleMax = 0;
  versionsMissedMax = 0;
}

/** The eventual reads of one client region that one replica served. */
class ServedTally {
  readonly freshAfter = new DurationHistogram();
  reads = 0;
  staleMin = 0;
  staleMax = 0;
}

/** An eventual read of a recorded phase, with its verdict. */
export interface CheckedRead {
  readonly read: EventualRead;
  /** When it was served, by the cluster's clock. */
  readonly atMs: number;
  readonly isStale: boolean;
  readonly mayBeStale: boolean;
}

export class RegionTallies {
  readonly #record: RunRecord;
  readonly #plan: RunPlan;
  readonly #tallies = new Map<string, RegionTally>();
  readonly #served = new Map<Region, Map<DatacenterId, ServedTally>>();

  constructor(record: RunRecord, plan: RunPlan, reads: readonly EventualRead[], onRead: (read: CheckedRead) => void) {
    this.#record = record;
    this.#plan = plan;
    this.#countLags();
    this.#countReads(reads, onRead);
  }

  /** @param phase null: the whole run */
  of(region: Region, phase: string | null): RegionTally {
    return this.#tallies.getOrInsertComputed(phase === null ? region : `${region} ${phase}`, () => new RegionTally());
  }

  /** Of the whole run. */
  get servedBy(): NonNullable<Report["servedBy"]> {
    return [...this.#served]
      .flatMap(([region, tallies]) =>
        [...tallies].map(([datacenter, { freshAfter, ...counts }]) => ({
          region,
          datacenter,
          ...counts,
          freshAfterMs: freshAfter.distribution(),
        })),
      )
      .sort((a, b) => (`${a.region} ${a.datacenter}` < `${b.region} ${b.datacenter}` ? -1 : 1));
  }

  #countLags(): void {
    const { history, replicas, endMs } = this.#record;
    for (const replica of replicas) {
      for (const kind of ["received", "flushed", "applied"] as const) {
        for (const { commit, lowMs, highMs } of entryLagsOf(history, replica, { kind, endMs })) {
          for (const tally of this.#at(replica.region, commit.latestMs)) {
            tally.lag[kind].record(lowMs, highMs);
          }
        }
      }
    }
  }

  #countReads(reads: readonly EventualRead[], onRead: (read: CheckedRead) => void): void {
    const missed = new MissedVersions(this.#record.history);
    const replicas = new Map(this.#record.replicas.map((replica) => [replica.datacenter, replica]));
    const servedAtsMs = reads.map((read) =>
      replicas.get(read.datacenter)?.takeRead(read.fingerprint, read.sentAtMs, read.answeredAtMs),
    );
    for (const [i, read] of reads.entries()) {
      const { sentAtMs, answeredAtMs } = read;
      const servedAtMs = servedAtsMs[i];
      // Several attempts of a retried read may have been served, and the response does not say which one it belongs to.
      const others = replicas.get(read.datacenter)?.unusedReads(read.fingerprint, sentAtMs, answeredAtMs) ?? [];
      const least = missed.atLeast(read, Math.min(servedAtMs ?? sentAtMs, others[0] ?? Infinity));
      const most = missed.atMost(read, Math.max(servedAtMs ?? answeredAtMs, others.at(-1) ?? -Infinity));
      const atMs = servedAtMs ?? answeredAtMs;
      const tallies = this.#at(read.region, atMs);
      if (tallies.length > 0) {
        onRead({ read, atMs, isStale: least.versions > 0, mayBeStale: most.versions > 0 });
        const isExact = servedAtMs !== undefined && least.last === most.last;
        const freshAfterMs = isExact ? this.#freshAfterMs(replicas.get(read.datacenter), most.last, servedAtMs) : null;
        this.#countServed(read, { least, most, freshAfterMs });
      }
      for (const tally of tallies) {
        tally.reads += 1;
        tally.staleMin += least.versions > 0 ? 1 : 0;
        if (most.versions > 0) {
          tally.staleMax += 1;
          tally.versionsMissedMax = Math.max(tally.versionsMissedMax, most.versions);
          tally.staleness.record(least.stalenessMs, most.stalenessMs);
        }
      }
    }
  }

  #countServed(
    { region, datacenter }: EventualRead,
    { least, most, freshAfterMs }: Record<"least" | "most", Missed> & { readonly freshAfterMs: number | null },
  ): void {
    const tallies = this.#served.getOrInsertComputed(region, () => new Map());
    const tally = tallies.getOrInsertComputed(datacenter, () => new ServedTally());
    tally.reads += 1;
    tally.staleMin += least.versions > 0 ? 1 : 0;
    tally.staleMax += most.versions > 0 ? 1 : 0;
    if (freshAfterMs !== null) {
      tally.freshAfter.record(freshAfterMs);
    }
  }

  /**
   * How long after a read the replica applied the commit at this position. Null if that is unknown, or if it had applied it before,
   * as under the adversary.
   */
  #freshAfterMs(replica: ReplicaRecord | undefined, position: number, servedAtMs: number): number | null {
    const { history, endMs } = this.#record;
    const commit = history.commits[position];
    if (replica === undefined || commit === undefined || commit.isAbandoned) {
      return null;
    }
    const steps = replica.steps.furthest;
    const atMs = steps[countBefore(steps, (step) => !history.covers(step, commit))]?.atMs ?? Number.NEGATIVE_INFINITY;
    const hasGap = replica.gapsUntil(endMs).some((gap) => gap.fromMs < atMs && history.covers(gap.through, commit));
    return atMs < servedAtMs || hasGap ? null : atMs - servedAtMs;
  }

  #at(region: Region, atMs: number): readonly RegionTally[] {
    const { originAtMs, loadEndMs } = this.#record;
    const phase = this.#plan.phases.findLast(({ fromMs }) => fromMs <= atMs - originAtMs);
    return phase?.recorded && atMs <= loadEndMs ? [this.of(region, null), this.of(region, phase.name)] : [];
  }
}

export interface EntryLag {
  readonly commit: Commit;
  /** Equal if the lag is known. The upper bound is infinite if the datacenter was not seen to get the entry. */
  readonly lowMs: number;
  readonly highMs: number;
}

/**
 * The lag of every entry at one datacenter: from its commit until the datacenter first had it, by whatever means.
 * Only of what it got as a learner. An abandoned entry that it never got is lost, and has no lag.
 */
export function* entryLagsOf(
  history: CommitHistory,
  replica: ReplicaRecord,
  { kind, endMs }: { readonly kind: "received" | "flushed" | "applied"; readonly endMs: number },
): Generator<EntryLag> {
  const gaps = replica.gapsUntil(endMs);
  const lagOf = (commit: Commit, atMs: number, isSeen: boolean): EntryLag => {
    const gap = gaps.find(({ fromMs, through }) => fromMs < atMs && history.covers(through, commit));
    const lowMs = Math.max(0, (gap?.fromMs ?? atMs) - commit.latestMs);
    return { commit, lowMs, highMs: isSeen ? Math.max(0, atMs - commit.earliestMs) : Number.POSITIVE_INFINITY };
  };
  let next = 0;
  for (const step of replica.steps[kind]) {
    for (let commit = history.commits[next]; commit !== undefined; commit = history.commits[++next]) {
      if (history.covers(step, commit)) {
        if (step.isLearner) {
          yield lagOf(commit, step.atMs, true);
        }
      } else if (!(commit.isAbandoned && step.epoch > commit.epoch)) {
        break;
      }
    }
  }
  for (const commit of history.commits.slice(next)) {
    if (!commit.isAbandoned && commit.leaderRegion !== replica.region) {
      yield lagOf(commit, endMs, false);
    }
  }
}
