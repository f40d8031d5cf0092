// When each operation was due, and how long it took, for periods and bounds that only the run decides. The buckets of the series are too coarse for that.
import type { Region } from "@kvorum/base";

/** In ms since the start of the load. `toMs` is excluded. */
type Period = Readonly<Record<"fromMs" | "toMs", number>>;

/** When an operation was due, and its latency, which is infinite if it failed. */
interface Latency {
  readonly atMs: number;
  readonly durationMs: number;
}

export class OperationTimes {
  /** By region and by what was measured. Parallel arrays, since a run has up to millions of operations. */
  readonly #latencies = new Map<Region, Map<string, Readonly<Record<keyof Latency, number[]>>>>();
  readonly #byRegion = new Map<Region, Readonly<Record<"succeeded" | "failed", number[]>>>();

  /** @param by -1 retracts a result that was added */
  add(region: Region, { atMs, hasFailed }: { readonly atMs: number; readonly hasFailed: boolean }, by: 1 | -1): void {
    const own = this.#byRegion.getOrInsertComputed(region, () => ({ succeeded: [], failed: [] }));
    const timesMs = hasFailed ? own.failed : own.succeeded;
    if (by === 1) {
      timesMs.push(atMs);
    } else {
      timesMs.splice(timesMs.lastIndexOf(atMs), 1);
    }
  }

  /** @param name that of the metric, without `Ms` */
  addLatency(region: Region, name: string, { atMs, durationMs }: Latency): void {
    const ofRegion = this.#latencies.get(region) ?? new Map<string, Readonly<Record<keyof Latency, number[]>>>();
    const own = ofRegion.get(name) ?? { atMs: [], durationMs: [] };
    this.#latencies.set(region, ofRegion.set(name, own));
    own.atMs.push(atMs);
    own.durationMs.push(durationMs);
  }

  latenciesOf(region: Region, name: string): readonly Latency[] {
    const own = this.#latencies.get(region)?.get(name);
    return own?.atMs.map((atMs, i) => ({ atMs, durationMs: own.durationMs[i] ?? 0 })) ?? [];
  }

  /** When the failed operations were due. */
  failuresOf(region: Region): readonly number[] {
    return this.#byRegion.get(region)?.failed ?? [];
  }

  countIn(region: Region, { fromMs, toMs }: Period): Readonly<Record<"succeeded" | "failed", number>> {
    const { succeeded = [], failed = [] } = this.#byRegion.get(region) ?? {};
    const count = (timesMs: readonly number[]): number =>
      timesMs.reduce((sum, atMs) => sum + Number(fromMs <= atMs && atMs < toMs), 0);
    return { succeeded: count(succeeded), failed: count(failed) };
  }
}
