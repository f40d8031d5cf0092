// A replica's clock on virtual time: exact, shared by all replicas, and advanced only by the caller.
import { assert, createInstantMs, createWallMs, type InstantMs } from "@kvorum/base";
import type { CancelTimer, Clock } from "@kvorum/replica";
import { VIRTUAL_WALL_START_AT_MS } from "./limits.ts";
import { VirtualTimeline } from "./timeline.ts";

/** Callbacks due at the same instant run in scheduling order. */
export class VirtualClock implements Clock {
  readonly timeline = new VirtualTimeline();
  /** The wall time at which the monotonic clock showed zero. Raising it moves every wall clock of the simulation. */
  wallOriginMs: number = VIRTUAL_WALL_START_AT_MS;
  readonly #settles: "always" | "when_told";

  /** `when_told`: callbacks that settle a promise must call `timeline.promiseSettled`, which makes all others cheap. */
  constructor({ settles }: { readonly settles: "always" | "when_told" } = { settles: "always" }) {
    this.#settles = settles;
  }

  now(): InstantMs {
    return createInstantMs(this.timeline.nowMs);
  }

  wallNow(): ReturnType<Clock["wallNow"]> {
    return createWallMs(this.wallOriginMs + this.timeline.nowMs);
  }

  callAt(at: InstantMs, callback: () => void): CancelTimer {
    const event = this.timeline.schedule(at, this.#settles === "always" ? () => this.#run(callback) : callback);
    return () => {
      event.callback = null;
    };
  }

  callSoon(callback: () => void): void {
    this.timeline.schedule(this.timeline.nowMs, this.#settles === "always" ? () => this.#run(callback) : callback);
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

  #run(callback: () => void): void {
    callback();
    this.timeline.promiseSettled();
  }
}
