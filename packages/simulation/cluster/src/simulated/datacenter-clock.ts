// The clocks of one machine: a monotonic clock that may drift and start anywhere, and a wall clock that may be wrong or stepped.
// The clocks outlive the datacenter's processes.
import { createInstantMs, createWallMs, type InstantMs, type WallMs } from "@kvorum/base";
import type { CancelTimer, Clock } from "@kvorum/replica";

/** Timers fire this late, in ms, so that a drifting clock surely shows their instant; doubles resolve 1e-9 ms at 10^7 ms. */
const CLOCK_ROUNDING_MS = 1e-6;
/** The shortest timer of a node, in ms, as with Node's setTimeout. */
const TIMER_MS_MIN = 1;

/** How a datacenter's clocks differ from true time. */
export interface ClockSettings {
  /** What the monotonic clock shows at time zero. */
  readonly monotonicOffsetMs: number;
  /** How far the wall clock is ahead at time zero. */
  readonly wallOffsetMs: number;
  /** How much both gain per ms: 0.001 is a second in 17 minutes. */
  readonly driftShare: number;
}

const EXACT: ClockSettings = { monotonicOffsetMs: 0, wallOffsetMs: 0, driftShare: 0 };

export class DatacenterClock implements Clock {
  readonly #trueClock: Clock;
  readonly #settings: ClockSettings;
  #stepMs = 0;

  constructor(trueClock: Clock, settings: ClockSettings = EXACT) {
    this.#trueClock = trueClock;
    this.#settings = settings;
  }

  now(): InstantMs {
    const { monotonicOffsetMs, driftShare } = this.#settings;
    return createInstantMs(monotonicOffsetMs + this.#trueClock.now() * (1 + driftShare));
  }

  wallNow(): WallMs {
    const { wallOffsetMs, driftShare } = this.#settings;
    return createWallMs(this.#trueClock.wallNow() + wallOffsetMs + this.#stepMs + this.#trueClock.now() * driftShare);
  }

  /** Steps the wall clock, as NTP would, relative to its initial offset. */
  setWall(stepMs: number): void {
    this.#stepMs = stepMs;
  }

  callAt(at: InstantMs, callback: () => void): CancelTimer {
    const { monotonicOffsetMs, driftShare } = this.#settings;
    const dueAtMs = (at - monotonicOffsetMs) / (1 + driftShare) + CLOCK_ROUNDING_MS;
    return this.#trueClock.callAt(createInstantMs(Math.max(dueAtMs, this.#trueClock.now() + TIMER_MS_MIN)), callback);
  }

  callSoon(callback: () => void): void {
    this.#trueClock.callSoon(callback);
  }
}
