// The clock that a test sees: the simulation's clock, plus the idle time that was jumped over.
//
// The monotonic clocks of replicas and clients do not see a jump, so none of their timeouts fires. An age that they report
// therefore lacks the jumps that it spans, and is converted here.
import { createInstantMs, createWallMs, type InstantMs, type WallMs } from "@kvorum/base";
import type { CancelTimer } from "@kvorum/replica";
import type { VirtualClock } from "@kvorum/sim-cluster/internals";
import { EventHeap, type ScheduledEvent } from "@kvorum/sim-cluster/internals";
import { JUMP } from "./limits.ts";

/** The steps of a test's clock per ms. A power of two, so that sums of instants and delays are exact, and timers tie as they should. */
const CLOCK_STEPS_PER_MS = 1_024;

interface Jump {
  /** On the simulation's clock. */
  readonly atMs: InstantMs;
  lengthMs: number;
}

const LAST_SEQUENCES_FROM = 2 ** 52;

export class JumpingClock {
  /** How often the test has read something that a jump changes. */
  timeReads = 0;
  timersFired = 0;
  readonly #simulated: VirtualClock;
  readonly #wallOriginMs: number;
  /** Only the first is scheduled in the simulation, so a jump reschedules one timer however many there are. */
  readonly #timers = new EventHeap();
  readonly #jumps: Jump[] = [];
  #skippedMs = 0;
  /** The simulation stands still, and `jumpToNextTimer` fires the timers. */
  #isDetached = false;
  #sequence = 0;
  #cancelFirst: CancelTimer | undefined;

  constructor(simulated: VirtualClock) {
    this.#simulated = simulated;
    this.#wallOriginMs = simulated.wallOriginMs;
  }

  /** Infinite without a timer. */
  get nextTimerAtMs(): number {
    return this.#timers.next?.atMs ?? Number.POSITIVE_INFINITY;
  }

  now(): InstantMs {
    this.timeReads += 1;
    return this.#nowMs;
  }

  wallNow(): WallMs {
    return createWallMs(this.#wallOriginMs + this.now());
  }

  callAt(at: number, callback: () => void): CancelTimer {
    return this.#add(at, callback, this.#sequence++);
  }

  /** Calls back after every other timer that is due then, also one that is started later. */
  callLastAt(at: number, callback: () => void): CancelTimer {
    return this.#add(at, callback, LAST_SEQUENCES_FROM + this.#sequence++);
  }

  /** Until `attach`, timers schedule nothing in the simulation, which must stand still. */
  detach(): void {
    this.#isDetached = true;
    this.#cancelFirst?.();
  }

  attach(): void {
    this.#isDetached = false;
    this.#scheduleFirst();
  }

  /** While detached: jumps to the next timer and fires it, or to `endAtMs` if that is earlier. @returns whether one fired */
  jumpToNextTimer(endAtMs: number): boolean {
    const first = this.#timers.next;
    const atMs = Math.min(this.nextTimerAtMs, endAtMs);
    if (!Number.isFinite(atMs)) {
      return false;
    }
    const simulatedMs = this.#simulated.now();
    const lengthMs = atMs - this.#nowMs;
    const latest = this.#jumps.at(-1);
    if (latest?.atMs === simulatedMs) {
      latest.lengthMs += lengthMs;
    } else {
      this.#jumps.push({ atMs: simulatedMs, lengthMs });
    }
    this.#skippedMs += lengthMs;
    this.#simulated.wallOriginMs = this.#wallOriginMs + this.#skippedMs;
    if (first?.atMs !== atMs) {
      return false;
    }
    this.#fire(first);
    return true;
  }

  /** The age that a replica would report if no time had been jumped over. */
  trueAgeOf(reportedMs: number | null): number | null {
    if (reportedMs === null || reportedMs <= JUMP.cutOffAgeMs) {
      return reportedMs;
    }
    this.timeReads += 1;
    let ageMs = reportedMs;
    for (const { fromAgeMs, lengthMs } of this.#latestJumps()) {
      if (reportedMs <= fromAgeMs) {
        break;
      }
      ageMs += lengthMs;
    }
    return Math.ceil(ageMs);
  }

  /** The largest whole reported age whose true age is within the bound. */
  reportedBoundOf(trueBoundMs: number): number {
    let boundMs = trueBoundMs;
    for (const { fromAgeMs, lengthMs } of this.#latestJumps()) {
      if (boundMs <= fromAgeMs) {
        break;
      }
      boundMs = Math.max(Math.floor(fromAgeMs), boundMs - lengthMs);
    }
    return Math.floor(boundMs);
  }

  /** The jumps, latest first, each with the reported age above which a replica was cut off during it. */
  *#latestJumps(): Generator<{ readonly fromAgeMs: number; readonly lengthMs: number }> {
    for (let i = this.#jumps.length - 1, jump = this.#jumps[i]; jump !== undefined; jump = this.#jumps[--i]) {
      yield { fromAgeMs: this.#simulated.now() - jump.atMs + JUMP.cutOffAgeMs, lengthMs: jump.lengthMs };
    }
  }

  get #nowMs(): InstantMs {
    return createInstantMs(
      Math.round(this.#simulated.now() * CLOCK_STEPS_PER_MS) / CLOCK_STEPS_PER_MS + this.#skippedMs,
    );
  }

  #add(at: number, callback: () => void, sequence: number): CancelTimer {
    const atMs = Math.max(Math.ceil(at * CLOCK_STEPS_PER_MS) / CLOCK_STEPS_PER_MS, this.#nowMs);
    const timer: ScheduledEvent = { atMs, sequence, generation: 0, callback };
    this.#timers.push(timer);
    this.#scheduleIfFirst(timer);
    return () => {
      timer.callback = null;
      this.#scheduleIfFirst(timer);
    };
  }

  #fire(first: ScheduledEvent): void {
    this.#timers.pop();
    this.#scheduleFirst();
    this.timersFired += 1;
    first.callback?.();
  }

  #scheduleIfFirst(timer: ScheduledEvent): void {
    if (this.#timers.next === timer) {
      this.#scheduleFirst();
    }
  }

  #scheduleFirst(): void {
    while (this.#timers.next?.callback === null) {
      this.#timers.pop();
    }
    if (this.#isDetached) {
      return;
    }
    const first = this.#timers.next;
    this.#cancelFirst?.();
    this.#cancelFirst =
      first && this.#simulated.callAt(createInstantMs(first.atMs - this.#skippedMs), () => this.#fire(first));
  }
}
