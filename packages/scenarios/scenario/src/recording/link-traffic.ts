// Bytes and utilization of the links between datacenters, from the counters that come with each page of a journal.
import type { DatacenterId } from "@kvorum/base";
import type { JournalPage } from "@kvorum/protocol";
import type { LinkTraffic } from "@kvorum/report";
import type { LinkCounters } from "@kvorum/wan";

/** A link's samples are kept from this utilization on: well below a saturated one's. */
const BUSY_LINK_SHARE_MIN = 0.5;

import type { RunPlan } from "../run-plan.ts";

/** The time between two samples of a link. Times are by the cluster's clock. */
export interface LinkInterval {
  readonly fromMs: number;
  readonly toMs: number;
  readonly bytes: number;
  readonly busyMs: number;
  /** At its start and at its end. */
  readonly waitingBytes: readonly [number, number];
  readonly bandwidthBytesPerSecond: number;
}

interface Totals {
  bytes: number;
  busyMs: number;
  durationMs: number;
}

export interface LinkLog {
  readonly from: DatacenterId;
  readonly to: DatacenterId;
  /** Only the intervals of the load in which it was busy, so that memory does not grow with idle links. */
  readonly busy: LinkInterval[];
  readonly byPhase: Map<string, Totals>;
  last: LinkCounters & { readonly atMs: number };
}

export class LinkTrafficLog {
  readonly #plan: RunPlan;
  readonly #links = new Map<string, LinkLog>();
  #originAtMs = Number.POSITIVE_INFINITY;

  constructor(plan: RunPlan) {
    this.#plan = plan;
  }

  get links(): readonly LinkLog[] {
    return [...this.#links].toSorted(([a], [b]) => (a < b ? -1 : 1)).map(([, link]) => link);
  }

  /** Marks the start of the load. */
  begin(originAtMs: number): void {
    this.#originAtMs = originAtMs;
  }

  add(to: DatacenterId, { inboundLinks, asOfMs }: Pick<JournalPage, "inboundLinks" | "asOfMs">): void {
    for (const counters of inboundLinks) {
      const key = `${counters.from} ${to}`;
      const last = { ...counters, atMs: asOfMs };
      const link = this.#links.getOrInsertComputed(key, () => ({
        from: counters.from,
        to,
        busy: [],
        byPhase: new Map(),
        last,
      }));
      this.#count(link, intervalBetween(link.last, last));
      link.last = last;
    }
  }

  /** One row per link that was sampled in these phases. */
  trafficIn(phases: readonly string[]): readonly LinkTraffic[] {
    return this.links.flatMap(({ from, to, byPhase }) => {
      const sum = (field: keyof Totals): number =>
        phases.reduce((all, name) => all + (byPhase.get(name)?.[field] ?? 0), 0);
      const totals = { bytes: sum("bytes"), busyMs: sum("busyMs"), durationMs: sum("durationMs") };
      return totals.durationMs === 0 ? [] : { from, to, bytes: totals.bytes, ...ratesOf(totals) };
    });
  }

  #count(link: LinkLog, interval: LinkInterval): void {
    const durationMs = interval.toMs - interval.fromMs;
    const middleMs = interval.fromMs + durationMs / 2 - this.#originAtMs;
    const phase = this.#plan.phases.find((it) => it.fromMs <= middleMs && middleMs < it.fromMs + it.durationMs);
    if (phase === undefined || durationMs <= 0) {
      return;
    }
    const totals = link.byPhase.getOrInsertComputed(phase.name, () => ({ bytes: 0, busyMs: 0, durationMs: 0 }));
    totals.bytes += interval.bytes;
    totals.busyMs += interval.busyMs;
    totals.durationMs += durationMs;
    if (interval.busyMs >= BUSY_LINK_SHARE_MIN * durationMs) {
      link.busy.push(interval);
    }
  }
}

export function ratesOf({
  bytes,
  busyMs,
  durationMs,
}: Totals): Pick<LinkTraffic, "bytesPerSecond" | "utilizationPercent"> {
  return {
    bytesPerSecond: Math.round((1_000 * bytes) / durationMs),
    utilizationPercent: Math.min(100, Math.round((10_000 * busyMs) / durationMs) / 100),
  };
}

/** The counters of a restarted process begin at zero. */
function intervalBetween(last: LinkLog["last"], now: LinkLog["last"]): LinkInterval {
  const before = now.bytes < last.bytes ? { bytes: 0, busyMs: 0, waitingBytes: 0 } : last; // An unlimited link reports 0.
  const limits = [last, now].map((it) => it.bandwidthBytesPerSecond).filter((rate) => rate > 0);

  return {
    fromMs: last.atMs,
    toMs: now.atMs,
    bytes: now.bytes - before.bytes,
    busyMs: Math.max(0, now.busyMs - before.busyMs),
    waitingBytes: [before.waitingBytes, now.waitingBytes],
    // If the rate has changed, nearly all of the busy time was at the lower one.
    bandwidthBytesPerSecond: limits.length === 0 ? 0 : Math.min(...limits),
  };
}
