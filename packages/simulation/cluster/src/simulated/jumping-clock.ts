// The clock that a test sees: the simulation's clock, plus the idle time that was jumped over.
//
// The monotonic clocks of replicas and clients do not see a jump, so none of their timeouts fires. An age that they report
// therefore lacks the jumps that it spans, and is converted here.
import { addMs, createInstantMs, type InstantMs, type WallMs } from "@kvorum/base";
import type { CancelTimer, Clock } from "@kvorum/replica";
import { EventHeap, type ScheduledEvent, type VirtualClock } from "@kvorum/transport";
import { JUMP } from "./limits.ts";

interface Jump {
  /** On the simulation's clock. */
  readonly atMs: InstantMs;
  readonly lengthMs: number;
}

export class JumpingClock implements Clock {
  /** How often the test has read something that a jump changes. */
  timeReads = 0;
  readonly #simulated: VirtualClock;
  /** Only the first is scheduled in the simulation, so a jump reschedules one timer however many there are. */
  readonly #timers = new EventHeap();
  readonly #jumps: Jump[] = [];
  #skippedMs = 0;
  #sequence = 0;
  #cancelFirst: CancelTimer | undefined;

  constructor(simulated: VirtualClock) {
    this.#simulated = simulated;
  }

  /** Infinite without a timer. */
  get untilNextTimerMs(): number {
    return (this.#timers.next?.atMs ?? Number.POSITIVE_INFINITY) - this.#nowMs;
  }

  now(): InstantMs {
    this.timeReads += 1;
    return this.#nowMs;
  }

  wallNow(): WallMs {
    this.timeReads += 1;
    return this.#simulated.wallNow();
  }

  callAt(at: InstantMs, callback: () => void): CancelTimer {
    const atMs = Math.max(at, this.#nowMs);
    const timer: ScheduledEvent = { atMs, sequence: this.#sequence++, generation: 0, callback };
    const scheduleIfFirst = (): void => (this.#timers.next === timer ? this.#scheduleFirst() : undefined);
    this.#timers.push(timer);
    scheduleIfFirst();
    return () => {
      timer.callback = null;
      scheduleIfFirst();
    };
  }

  callSoon(callback: () => void): void {
    this.#simulated.callSoon(callback);
  }

  /** Precondition: a whole number, so that timers stay exact, and no timer is due within it. */
  jump(lengthMs: number): void {
    this.#jumps.push({ atMs: this.#simulated.now(), lengthMs });
    this.#skippedMs += lengthMs;
    this.#simulated.wallOriginMs += lengthMs;
    this.#scheduleFirst();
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
    return ageMs;
  }

  /** The largest reported age whose true age is within the bound. */
  reportedBoundOf(trueBoundMs: number): number {
    let boundMs = trueBoundMs;
    for (const { fromAgeMs, lengthMs } of this.#latestJumps()) {
      if (boundMs <= fromAgeMs) {
        break;
      }
      boundMs = Math.max(Math.floor(fromAgeMs), boundMs - lengthMs);
    }
    return boundMs;
  }

  /** The jumps, latest first, each with the reported age above which a replica was cut off during it. */
  *#latestJumps(): Generator<{ readonly fromAgeMs: number; readonly lengthMs: number }> {
    for (let i = this.#jumps.length - 1, jump = this.#jumps[i]; jump !== undefined; jump = this.#jumps[--i]) {
      yield { fromAgeMs: this.#simulated.now() - jump.atMs + JUMP.cutOffAgeMs, lengthMs: jump.lengthMs };
    }
  }

  get #nowMs(): InstantMs {
    return addMs(this.#simulated.now(), this.#skippedMs);
  }

  #scheduleFirst(): void {
    while (this.#timers.next?.callback === null) {
      this.#timers.pop();
    }
    const first = this.#timers.next;
    this.#cancelFirst?.();
    this.#cancelFirst =
      first &&
      this.#simulated.callAt(createInstantMs(first.atMs - this.#skippedMs), () => {
        this.#timers.pop();
        this.#scheduleFirst();
        first.callback?.();
      });
  }
}
