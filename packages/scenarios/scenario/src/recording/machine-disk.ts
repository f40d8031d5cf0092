// The flushes of a cluster on this machine. All its datacenters share one drive, which real ones do not.
import { formatMs } from "@kvorum/base";
import { type Distribution, DRIVE, DurationHistogram } from "@kvorum/measurements";

/** A flush waits for a CPU before its thread starts it, after the drive has finished, and before the event loop takes the result. */
const FLUSH_WAKE_UPS = 3;

export class MachineDisk {
  readonly #flushes = new DurationHistogram();

  /** @param durationsMs without an injected delay */
  add(durationsMs: readonly number[]): void {
    for (const durationMs of durationsMs) {
      this.#flushes.record(durationMs);
    }
  }

  /**
   * The durations of the flushes; null unless the drive is slow.
   * @param wakeDelayMs how long a node typically waited for a CPU, which is not the drive's time
   */
  findSlowFlushes(wakeDelayMs: number): Distribution | null {
    const isSlow =
      this.#flushes.count >= DRIVE.flushesMin &&
      this.#flushes.percentileMs(100 * DRIVE.quickShare) - FLUSH_WAKE_UPS * wakeDelayMs >= DRIVE.slowFlushMsMin;
    return isSlow ? this.#flushes.distribution() : null;
  }
}

export function describeSlowDisk({ p50 }: Distribution): string {
  return `this machine's disk is slow (the median flush took ${formatMs(p50)}; --on sim does not use the disk)`;
}
