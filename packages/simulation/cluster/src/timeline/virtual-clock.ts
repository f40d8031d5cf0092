// A replica's clock on virtual time: exact, shared by all replicas, and advanced only by the caller.
import { assert, createInstantMs, createWallMs, type InstantMs } from "@kvorum/base";
import type { CancelTimer, Clock } from "@kvorum/replica";

/** The initial virtual wall clock: 2023-11-14T22:13:20Z. */
const VIRTUAL_WALL_START_AT_MS = 1_700_000_000_000;

import { VirtualTimeline } from "./timeline.ts";

/** Callbacks due at the same instant run in scheduling order. */
export class VirtualClock implements Clock {
  readonly timeline = new VirtualTimeline();
  /** The wall time at which the monotonic clock showed zero. Raising it moves every wall clock of the simulation. */
  wallOriginMs: number = VIRTUAL_WALL_START_AT_MS;
  readonly #drainsAfterEachCallback: boolean;

  /**
   * @param drainsAfterEachCallback whether promise reactions run after every callback. If false, a callback that settles a promise must
   * call `timeline.promiseSettled()`, and all others are cheaper
   */
  constructor({ drainsAfterEachCallback = true }: { readonly drainsAfterEachCallback?: boolean } = {}) {
    this.#drainsAfterEachCallback = drainsAfterEachCallback;
  }

  now(): InstantMs {
    return createInstantMs(this.timeline.nowMs);
  }

  wallNow(): ReturnType<Clock["wallNow"]> {
    return createWallMs(this.wallOriginMs + this.timeline.nowMs);
  }

  callAt(at: InstantMs, callback: () => void): CancelTimer {
    const event = this.timeline.schedule(at, this.#withDrain(callback));
    return () => {
      event.callback = null;
    };
  }

  callSoon(callback: () => void): void {
    this.timeline.schedule(this.timeline.nowMs, this.#withDrain(callback));
  }

  /**
   * Runs callbacks in order until `done` returns true, and lets promises settle between them.
   * @throws KvorumError invariant_broken — `withinMs` of virtual time passed first
   */
  async runUntil(done: () => boolean, options: { readonly withinMs: number; readonly what: string }): Promise<void> {
    this.timeline.promiseSettled();
    const isDone = await this.timeline.runUntil(this.timeline.nowMs + options.withinMs, done);
    const nowMs = this.timeline.nowMs;
    assert(isDone, `${options.what}: not within ${options.withinMs} ms of virtual time (now ${nowMs} ms)`);
  }

  /** Advances virtual time by `durationMs`. */
  async advance(durationMs: number): Promise<void> {
    this.timeline.promiseSettled();
    await this.timeline.runUntil(this.timeline.nowMs + durationMs);
  }

  #withDrain(callback: () => void): () => void {
    if (!this.#drainsAfterEachCallback) {
      return callback;
    }
    return () => {
      callback();
      this.timeline.promiseSettled();
    };
  }
}
