// Finds the periods in which demand exceeded a link's capacity: the link is full, and the backlog behind it grows. Neither sign
// suffices alone: a link is also full while a replica catches up, and a backlog also grows in a partition.
import { mustExist } from "@kvorum/base";
import { SATURATION, type Saturation } from "@kvorum/report";
import { type LinkInterval, type LinkLog, ratesOf } from "../recording/link-traffic.ts";
import type { ReplicaRecord } from "../recording/replica-record.ts";
import type { PlacedPhase } from "../run-plan.ts";
import type { RunRecord } from "./run-record.ts";

/** The data that is queued for a link at one instant. */
interface Queued {
  readonly bytes: number;
  /** The entries in the receiver's backlog; infinite for other traffic, whose messages are not counted. */
  readonly entries: number;
}

type Found = Saturation & Readonly<Record<"fromMs" | "toMs" | "bytes", number>> & { readonly pair: string };

interface Run extends RunRecord {
  /** The targets of `lag` faults. */
  readonly laggedRegions?: readonly string[];
}

/** At most one per recorded phase and pair of regions; the fastest growth first. */
export function findSaturation(
  record: Run,
  links: readonly LinkLog[],
  phases: readonly PlacedPhase[],
): readonly Saturation[] {
  const recorded = phases.filter((phase) => phase.recorded);
  const found = links.flatMap((link) => {
    const finder = new LinkSaturation(record, link, links, phases);
    const byPhase = recorded.flatMap((phase) => finder.within([phase]));
    // An overload may be too short to show in any one of the phases that it spans.
    return byPhase.length > 0 ? byPhase : finder.within(recorded);
  });
  return [...Map.groupBy(found, ({ phase, pair }) => `${phase} ${pair}`).values()]
    .map((group) => group.reduce((a, b) => (b.bytes > a.bytes ? b : a)))
    .map(({ pair: _pair, bytes: _bytes, ...saturation }) => saturation)
    .toSorted((a, b) => b.lagGrowthMsPerSecond - a.lagGrowthMsPerSecond);
}

class LinkSaturation {
  readonly #record: RunRecord;
  readonly #link: LinkLog;
  /** The links from all senders to its receiver. */
  readonly #inbound: readonly LinkLog[];
  readonly #phases: readonly PlacedPhase[];
  readonly #receiver: ReplicaRecord;
  /** The step after which an entry no longer waits for the link. A delayed or lagged region applies late at any bandwidth. */
  readonly #lastStep: "applied" | "flushed";
  /** The datacenters of its region. */
  readonly #region: readonly ReplicaRecord[];
  /** A snapshot fills a link at any demand, and the backlog grows until it is installed. */
  readonly #snapshots: readonly { readonly fromMs: number; readonly toMs: number }[];

  constructor(record: Run, link: LinkLog, links: readonly LinkLog[], phases: readonly PlacedPhase[]) {
    this.#record = record;
    this.#link = link;
    this.#inbound = links.filter(({ to }) => to === link.to);
    this.#phases = phases;
    this.#receiver = mustExist(
      record.replicas.find(({ datacenter }) => datacenter === link.to),
      link.to,
    );
    const { region: own } = this.#receiver;
    this.#lastStep = record.delayMsOf(own) > 0 || record.laggedRegions?.includes(own) ? "flushed" : "applied";
    this.#region = record.replicas.filter(({ region }) => region === own);
    this.#snapshots = this.#region.flatMap((replica) =>
      replica.steps.snapshot.map(({ atMs, index }) => ({
        fromMs: atMs,
        toMs: replica.stepsBetween("applied", atMs, Infinity).find((step) => step.index >= index)?.atMs ?? Infinity,
      })),
    );
  }

  within(phases: readonly PlacedPhase[]): readonly Found[] {
    const intervals = this.#link.busy.filter(
      (it) =>
        phases.includes(this.#phaseOf(it)) &&
        !this.#snapshots.some(({ fromMs, toMs }) => fromMs < it.toMs && it.fromMs < toMs),
    );
    // A wipe raises the backlog at once, which says nothing about the demand. So no period spans one.
    const wipes = this.#receiver.steps.applied.filter(({ index }) => index === 0);
    const betweenWipes = Map.groupBy(
      intervals.filter((it) => !wipes.some(({ atMs }) => it.fromMs <= atMs && atMs < it.toMs)),
      (it) => wipes.findLast(({ atMs }) => atMs < it.fromMs),
    );
    return [...betweenWipes.values()].flatMap(fullPeriodsOf).flatMap((period) => {
      const { history } = this.#record;
      const { bytes, capacityBytes } = totalsOf(period);
      const backlogAt = (replica: ReplicaRecord, { fromMs, toMs }: LinkInterval, end: 0 | 1): Queued => {
        const atMs = end === 0 ? fromMs : toMs;
        const backlog = history.backlogOf(replica.positionBefore(this.#lastStep, atMs), atMs);
        return { entries: backlog.entries, bytes: backlog.bytes ?? 0 };
      };
      // Replication's own part of what waits for the link grows with its window, also while it catches up.
      const otherTrafficAt = (interval: LinkInterval, end: 0 | 1): Queued => {
        const replicationBytes = Math.max(...this.#region.map((replica) => backlogAt(replica, interval, end).bytes));
        return { bytes: Math.max(0, interval.waitingBytes[end] - replicationBytes), entries: Infinity };
      };
      // A shared link is full for all its datacenters, also for one that is behind because it is down.
      const isOwn = bytes >= SATURATION.ownShareMin * capacityBytes;
      const ofBacklog = isOwn ? this.#largestRise(period, (it, end) => backlogAt(this.#receiver, it, end)) : null;
      const isOfLink =
        ofBacklog !== null && !this.#wasStopped(ofBacklog, period) && !this.#wasResent(ofBacklog, period);
      return isOfLink ? ofBacklog : (this.#largestRise(period, otherTrafficAt) ?? []);
    });
  }

  /**
   * A receiver that is paused or has a full disk falls behind at any bandwidth, while its source fills the link for a few seconds.
   * It has applied nothing of that even long after the link is idle again.
   */
  #wasStopped({ fromMs }: Found, period: readonly LinkInterval[]): boolean {
    const { toMs } = mustExist(period.at(-1), "an interval");
    const startMs = this.#record.originAtMs + fromMs;
    const hasApplied = this.#receiver.stepsBetween(this.#lastStep, startMs, toMs + SATURATION.longMs).length > 0;
    return !hasApplied && toMs - startMs < SATURATION.longMs;
  }

  /**
   * A receiver that changes its source during a backlog gets what was in flight twice, so its backlog grows briefly at any demand.
   * The growth then counts only if the new commits alone exceed the capacity.
   */
  #wasResent({ fromMs, toMs }: Found, period: readonly LinkInterval[]): boolean {
    const { history, originAtMs } = this.#record;
    const startMs = originAtMs + fromMs;
    const endMs = originAtMs + toMs;
    const totalsDuring = (intervals: readonly LinkInterval[]): ReturnType<typeof totalsOf> =>
      totalsOf(intervals.filter((it) => startMs < (it.fromMs + it.toMs) / 2 && (it.fromMs + it.toMs) / 2 < endMs));
    const { capacityBytes } = totalsDuring(period);
    const senders = this.#inbound.filter(
      ({ busy }) => totalsDuring(busy).bytes >= SATURATION.ownShareMin * capacityBytes,
    );
    const position = this.#receiver.positionBefore(this.#lastStep, startMs);
    const committedBytes =
      (history.backlogOf(position, endMs).bytes ?? Infinity) - (history.backlogOf(position, startMs).bytes ?? 0);
    return senders.length > 1 && toMs - fromMs < SATURATION.longMs && committedBytes < capacityBytes;
  }

  /** The largest growth of the queue in the period; null if a stable queue could fluctuate that much. */
  #largestRise(
    period: readonly LinkInterval[],
    queuedAt: (interval: LinkInterval, end: 0 | 1) => Queued,
  ): Found | null {
    let lowest = { at: 0, bytes: Infinity, entries: 0 };
    let rise = { from: 0, to: 0, bytes: 0, entries: 0 };
    for (const [i, interval] of period.entries()) {
      const before = queuedAt(interval, 0);
      const after = queuedAt(interval, 1);
      lowest = before.bytes <= lowest.bytes ? { at: i, ...before } : lowest;
      if (after.bytes - lowest.bytes > rise.bytes) {
        const entries = after.entries === Infinity ? Infinity : after.entries - lowest.entries;
        rise = { from: lowest.at, to: i + 1, bytes: after.bytes - lowest.bytes, entries };
      }
    }
    const rising = period.slice(rise.from, rise.to);
    const first = rising[0];
    const last = rising.at(-1);
    const totals = totalsOf(rising);
    const entriesMin =
      totals.durationMs >= SATURATION.longMs ? SATURATION.longRiseEntriesMin : SATURATION.riseEntriesMin;
    const riseMs = (totals.busyMs * rise.bytes) / totals.capacityBytes;
    if (first === undefined || last === undefined || !(riseMs >= SATURATION.riseMsMin) || rise.entries < entriesMin) {
      return null;
    }
    const { from, to } = this.#link;
    const { originAtMs, replicas } = this.#record;
    return {
      from,
      to,
      ...ratesOf(totals),
      phase: this.#phaseOf(last).name,
      fromMs: Math.max(0, Math.round(first.fromMs - originAtMs)),
      toMs: Math.round(last.toMs - originAtMs),
      // The share of the demand that the link does not carry.
      lagGrowthMsPerSecond: Math.round((10_000 * rise.bytes) / (rise.bytes + totals.capacityBytes)) / 10,
      pair: `${replicas.find(({ datacenter }) => datacenter === from)?.region} ${this.#receiver.region}`,
      bytes: totals.bytes,
    };
  }

  #phaseOf({ fromMs, toMs }: LinkInterval): PlacedPhase {
    const middleMs = (fromMs + toMs) / 2 - this.#record.originAtMs;
    return mustExist(this.#phases.findLast((phase) => phase.fromMs <= middleMs) ?? this.#phases[0], "a phase");
  }
}

/** Runs of intervals in which the link was full on average. A short pause, as of a stalled sender, does not end one. */
function fullPeriodsOf(intervals: readonly LinkInterval[]): readonly (readonly LinkInterval[])[] {
  const periods: LinkInterval[][] = [];
  let spareMs = -Infinity;
  for (const [i, interval] of intervals.entries()) {
    const surplusMs = interval.busyMs - SATURATION.fullShare * (interval.toMs - interval.fromMs);
    const idleMs = interval.fromMs - (intervals[i - 1]?.toMs ?? interval.fromMs);
    spareMs = Math.min(spareMs + surplusMs - idleMs, SATURATION.pauseMsMax);
    if (spareMs >= 0) {
      periods.at(-1)?.push(interval);
    } else if (surplusMs >= 0) {
      periods.push([interval]);
      spareMs = surplusMs;
    } else {
      spareMs = -Infinity;
    }
  }
  return periods;
}

function totalsOf(
  intervals: readonly LinkInterval[],
): Record<"bytes" | "busyMs" | "durationMs" | "capacityBytes", number> {
  const sum = (of: (interval: LinkInterval) => number): number => intervals.reduce((all, it) => all + of(it), 0);
  return {
    bytes: sum(({ bytes }) => bytes),
    busyMs: sum(({ busyMs }) => busyMs),
    durationMs: sum(({ fromMs, toMs }) => toMs - fromMs),
    capacityBytes: sum(({ busyMs, bandwidthBytesPerSecond }) => (busyMs * bandwidthBytesPerSecond) / 1e3),
  };
}
