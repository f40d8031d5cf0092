// When each operation was due, for counts over a period that only the run decides. The buckets of the series are too coarse for that.
import type { Region } from "@kvorum/base";

/** In ms since the start of the load. `toMs` is excluded. */
type Period = Readonly<Record<"fromMs" | "toMs", number>>;

export class OperationTimes {
  readonly #byRegion = new Map<Region, Readonly<Record<"succeeded" | "failed", number[]>>>();

  /** @param by -1 retracts a result that was added */
  add(region: Region, { atMs, hasFailed }: { readonly atMs: number; readonly hasFailed: boolean }, by: 1 | -1): void {
    const own = this.#byRegion.get(region) ?? { succeeded: [], failed: [] };
    this.#byRegion.set(region, own);
    const timesMs = hasFailed ? own.failed : own.succeeded;
    if (by === 1) {
      timesMs.push(atMs);
    } else {
      timesMs.splice(timesMs.lastIndexOf(atMs), 1);
    }
  }

  countIn(region: Region, { fromMs, toMs }: Period): Readonly<Record<"succeeded" | "failed", number>> {
    const { succeeded = [], failed = [] } = this.#byRegion.get(region) ?? {};
    const count = (timesMs: readonly number[]): number =>
      timesMs.reduce((sum, atMs) => sum + Number(fromMs <= atMs && atMs < toMs), 0);
    return { succeeded: count(succeeded), failed: count(failed) };
  }
}
