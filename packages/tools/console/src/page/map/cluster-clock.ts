// Interpolates the cluster's clock between updates. The playground's clock can pause, change speed and rewind.

export interface ClockUpdate {
  readonly atMs: number;
  readonly speed: number;
}

export class ClusterClock {
  #heard: ClockUpdate = { atMs: 0, speed: 0 };
  #heardAtMs = 0;
  #shownMs = Number.NEGATIVE_INFINITY;

  /** Starts a new timeline, possibly at an earlier time. */
  restart(): void {
    this.#shownMs = Number.NEGATIVE_INFINITY;
  }

  /** @param pageMs of the page's own clock, as for `at` */
  sync(updates: ClockUpdate, pageMs: number): void {
    if (updates.speed === 0) {
      this.restart(); // paused at exactly that time
    }
    this.#heard = updates;
    this.#heardAtMs = pageMs;
  }

  /** Monotonic while running: updates may be late, and a busy cluster may be slower than its nominal speed. */
  at(pageMs: number): number {
    const nowMs = this.#heard.atMs + (pageMs - this.#heardAtMs) * this.#heard.speed;
    this.#shownMs = Math.max(this.#shownMs, nowMs);
    return this.#shownMs;
  }

  get isRunning(): boolean {
    return this.#heard.speed > 0;
  }
}
