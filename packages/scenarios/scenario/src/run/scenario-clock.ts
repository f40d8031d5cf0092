// The clock of a sampled run's schedule: the cluster's clock, plus the time that was skipped. Replicas and clients never see it.
import type { ClusterClock } from "@kvorum/cluster";

export class ScenarioClock implements ClusterClock {
  readonly #clock: ClusterClock;
  readonly #sleeps = new Set<AbortController>();
  #skippedMs = 0;

  constructor(clock: ClusterClock) {
    this.#clock = clock;
  }

  nowMs(): number {
    return this.#clock.nowMs() + this.#skippedMs;
  }

  wallMs(): number {
    return this.#clock.wallMs() + this.#skippedMs;
  }

  async sleepUntil(atMs: number, signal: AbortSignal): Promise<void> {
    for (let isDue = false; !isDue && !signal.aborted;) {
      const sleep = new AbortController();
      const wake = (): void => sleep.abort(null);
      signal.addEventListener("abort", wake);
      this.#sleeps.add(sleep);
      await this.#clock.sleepUntil(atMs - this.#skippedMs, sleep.signal);
      this.#sleeps.delete(sleep);
      signal.removeEventListener("abort", wake);
      isDue = !sleep.signal.aborted;
    }
  }

  skip(durationMs: number): void {
    this.#skippedMs += durationMs;
    for (const sleep of this.#sleeps) {
      sleep.abort(null);
    }
  }
}
