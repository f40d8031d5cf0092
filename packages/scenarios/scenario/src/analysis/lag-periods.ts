// What clients saw under `lag` faults. A period lasts from an injection until its regions have caught up, and overlapping ones are
// merged, so that no operation counts twice.
import type { Region } from "@kvorum/base";
import type { FaultRow, LagPeriod, Recovery } from "@kvorum/report";
import type { RunRecorder } from "../recording/run-recorder.ts";
import { roundMs } from "./exposure.ts";
import type { CheckedRead } from "./region-tallies.ts";
import type { RunRecord } from "./run-record.ts";

interface ReadCounts {
  eventualReads: number;
  staleMin: number;
  staleMax: number;
}

interface Period {
  readonly fromMs: number;
  toMs: number;
  /** Of the lagging replicas. */
  readonly regions: Set<Region>;
  /** The client regions that those regions served. */
  readonly readers: Set<Region>;
  readonly reads: Map<Region, ReadCounts>;
}

const NO_READS: Readonly<ReadCounts> = { eventualReads: 0, staleMin: 0, staleMax: 0 };

export class LagPeriods {
  readonly #record: RunRecord;
  readonly #periods: Period[] = [];

  /** @param faults in order of time */
  constructor(record: RunRecord, faults: readonly FaultRow[], recoveries: readonly Recovery[]) {
    this.#record = record;
    for (const [i, { kind, failure, target, atMs, endedAtMs }] of faults.entries()) {
      if (kind === "lag" && failure === null) {
        const places = target.split(", ");
        const regions = record.replicas
          .filter(({ region, datacenter }) => places.includes(region) || places.includes(datacenter))
          .map(({ region }) => region);
        const catchUpsMs = recoveries
          .filter(({ fault, region }) => fault === i && regions.some((it) => it === region))
          .map(({ catchUpMs }) => catchUpMs ?? Infinity);
        const toMs = (endedAtMs ?? Infinity) + Math.max(0, ...catchUpsMs);
        this.#add({ fromMs: atMs, toMs: Math.min(toMs, record.loadEndMs - record.originAtMs) }, regions);
      }
    }
  }

  countRead({ read, atMs, isStale, mayBeStale }: CheckedRead): void {
    const { originAtMs, replicas } = this.#record;
    const period = this.#periods.find(({ fromMs, toMs }) => fromMs <= atMs - originAtMs && atMs - originAtMs < toMs);
    if (period !== undefined) {
      const counts = period.reads.getOrInsertComputed(read.region, () => ({ ...NO_READS }));
      counts.eventualReads += 1;
      counts.staleMin += Number(isStale);
      counts.staleMax += Number(mayBeStale);
      if (replicas.some(({ datacenter, region }) => datacenter === read.datacenter && period.regions.has(region))) {
        period.readers.add(read.region);
      }
    }
  }

  /** Call it after the last `countRead`. */
  rows(recorder: RunRecorder): readonly LagPeriod[] {
    return this.#periods.map((period) => ({
      fromMs: period.fromMs,
      toMs: roundMs(period.toMs),
      regions: [...period.regions],
      clients: recorder.regions.flatMap(({ region }) => {
        const { succeeded, failed } = recorder.operationTimes.countIn(region, period);
        const isAffected = period.readers.has(region) || failed > 0 || (period.regions.has(region) && succeeded > 0);
        return isAffected ? { region, succeeded, failed, ...(period.reads.get(region) ?? NO_READS) } : [];
      }),
    }));
  }

  #add({ fromMs, toMs }: Pick<Period, "fromMs" | "toMs">, regions: readonly Region[]): void {
    let period = this.#periods.at(-1);
    if (period === undefined || period.toMs < fromMs) {
      period = { fromMs, toMs, regions: new Set(), readers: new Set(), reads: new Map() };
      this.#periods.push(period);
    }
    period.toMs = Math.max(period.toMs, toMs);
    for (const region of regions) {
      period.regions.add(region);
    }
  }
}
