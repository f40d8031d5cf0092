// Real time for a simulated cluster, for demonstrations: a 200 ms delay takes 200 ms.

import { createInstantMs } from "@kvorum/base";
import { delay, realTime } from "@kvorum/runtime";
import { createWallClock } from "@kvorum/transport";
import type { ClusterTime } from "./cluster-time.ts";
import { LOOK_INTERVAL_MS } from "./limits.ts";
import { Sleepers } from "./sleepers.ts";

export class RealTime implements ClusterTime {
  readonly clock = createWallClock({ now: () => createInstantMs(realTime.nowMs()) });
  readonly #sleepers = new Sleepers(this.clock);

  begin(): () => void {
    return () => undefined;
  }

  async advance(durationMs: number): Promise<void> {
    await delay(durationMs);
  }

  async sleepUntil(atMs: number, signal?: AbortSignal): Promise<void> {
    await new Promise<void>((resolve) => this.#sleepers.add(atMs, signal, resolve));
  }

  async passing<T>(work: Promise<T>): Promise<T> {
    return await work;
  }

  async until(isDone: () => boolean, withinMs: number): Promise<boolean> {
    const giveUpAtMs = this.clock.now() + withinMs;
    while (!isDone() && this.clock.now() < giveUpAtMs) {
      await delay(LOOK_INTERVAL_MS);
    }
    return isDone();
  }

  promiseSettled(): void {}

  yieldToCaller(): void {}

  suspendDuring(): void {}

  stop(): void {}
}
