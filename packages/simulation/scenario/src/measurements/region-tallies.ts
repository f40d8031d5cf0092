// Lag and stale reads per region, for each recorded phase and for the whole run. An entry counts in the phase of its commit, and a
// read in the phase in which it was served.
import type { Region } from "@kvorum/base";
import type { EventualRead } from "../recording/eventual-reads.ts";
import type { RunPlan } from "../schema/run-plan.ts";
import { BoundedDurations } from "./bounded-durations.ts";
import { entryLagsOf } from "./entry-lags.ts";
import { MissedVersions } from "./missed-versions.ts";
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

export class RegionTallies {
  readonly #record: RunRecord;
  readonly #plan: RunPlan;
  readonly #tallies = new Map<string, RegionTally>();

  constructor(record: RunRecord, plan: RunPlan, reads: readonly EventualRead[]) {
    this.#record = record;
    this.#plan = plan;
    this.#countLags();
    this.#countReads(reads);
  }

  /** @param phase null: the whole run */
  of(region: Region, phase: string | null): RegionTally {
    const key = phase === null ? region : `${region} ${phase}`;
    const tally = this.#tallies.get(key) ?? new RegionTally();
    this.#tallies.set(key, tally);
    return tally;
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

  #countReads(reads: readonly EventualRead[]): void {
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
      const [least, most] = [
        missed.atLeast(read, Math.min(servedAtMs ?? sentAtMs, others[0] ?? Infinity)),
        missed.atMost(read, Math.max(servedAtMs ?? answeredAtMs, others.at(-1) ?? -Infinity)),
      ];
      for (const tally of this.#at(read.region, servedAtMs ?? answeredAtMs)) {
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

  #at(region: Region, atMs: number): readonly RegionTally[] {
    const { originAtMs, loadEndMs } = this.#record;
    const phase = this.#plan.phases.findLast(({ fromMs }) => fromMs <= atMs - originAtMs);
    return phase?.recorded && atMs <= loadEndMs ? [this.of(region, null), this.of(region, phase.name)] : [];
  }
}
