// Virtual time: runs callbacks one at a time in time order. This is the only place in a simulation that awaits, and it
// awaits only promise reactions.
//
// Stores return promises, so work after a flush runs as a microtask. Draining them all after every event would cost as
// much as a light event, so a full drain follows only events that call `promiseSettled`; others get a shallow one. A
// reaction nested deeper than the drain runs one event late, in the same order in every run.
import { broken } from "@kvorum/base";
import { EventHeap, type ScheduledEvent } from "./event-heap.ts";
import { GENERATIONS_AT_STANDSTILL_MAX, MICROTASK_DEPTH_MAX, STANDSTILL_MS } from "./limits.ts";

/**
 * After an event that does not report a settled promise. Stores may settle some without a flush, and those wait an
 * event or two.
 */
const MICROTASK_DEPTH_ALWAYS = 2;
const SETTLED = Promise.resolve();

export class VirtualTimeline {
  readonly #heap = new EventHeap();
  #nowMs = 0;
  #sequence = 0;
  #mustDrain = true;
  #eventsRun = 0;
  /** The start of the current STANDSTILL_MS window. */
  #movedAtMs = 0;
  /** The generation of the last event run. */
  #generation = 0;

  /** Fractional ms since the start of the simulation. */
  get nowMs(): number {
    return this.#nowMs;
  }

  /** The number of callbacks run, a measure of a run's work. */
  get eventsRun(): number {
    return this.#eventsRun;
  }

  /** The number of callbacks ever scheduled. */
  get eventsScheduled(): number {
    return this.#sequence;
  }

  /** Runs `callback` at an instant, or now if that has passed. Cancelled by setting the event's callback to null. */
  schedule(atMs: number, callback: () => void): ScheduledEvent {
    const isSoon = atMs - this.#movedAtMs <= STANDSTILL_MS;
    const generation = isSoon ? this.#generation + 1 : 0;
    const event = { atMs: Math.max(atMs, this.#nowMs), sequence: this.#sequence++, generation, callback };
    this.#heap.push(event);
    return event;
  }

  /** Runs `callback` after a duration. */
  scheduleIn(durationMs: number, callback: () => void): ScheduledEvent {
    return this.schedule(this.#nowMs + durationMs, callback);
  }

  /** Signals that the running event settled a promise, directly or not, so its reactions run before the next event. */
  promiseSettled(): void {
    this.#mustDrain = true;
  }

  /**
   * Runs events until `isDone`, or through `endAtMs`, where time then stops.
   * @returns whether `isDone` ended the run. An exception from a callback also ends it.
   */
  runUntil(endAtMs: number, isDone: () => boolean = () => false): Promise<boolean> {
    // Not an async function: an await allocates several times as much as a reaction to a settled promise.
    return new Promise((resolve, reject) => {
      let levels = 0;
      const drain = (): void => {
        levels = this.#mustDrain ? MICROTASK_DEPTH_MAX : MICROTASK_DEPTH_ALWAYS;
        this.#mustDrain = false;
        void SETTLED.then(step);
      };
      const step = (): void => {
        if (--levels > 0) {
          void SETTLED.then(step);
          return;
        }
        try {
          if (isDone()) {
            resolve(true);
          } else if (this.#runNext(endAtMs)) {
            drain();
          } else {
            resolve(false);
          }
        } catch (error) {
          reject(error);
        }
      };
      drain();
    });
  }

  /** @returns false if no event is due by `endAtMs` */
  #runNext(endAtMs: number): boolean {
    const next = this.#heap.next;
    if (next === undefined || next.atMs > endAtMs) {
      this.#nowMs = Math.max(this.#nowMs, endAtMs);
      return false;
    }
    this.#heap.pop();
    if (next.callback !== null) {
      this.#passTo(next);
      this.#eventsRun += 1;
      next.callback();
    }
    return true;
  }

  /**
   * Events that keep scheduling each other without delay would hang the simulation, so such a loop is reported as a broken
   * invariant. The limit is on `generation`, the length of the chain of events in which each scheduled the next. A limit on the
   * number of events would also reject many independent events at one instant, which are harmless.
   */
  #passTo({ atMs, generation }: ScheduledEvent): void {
    if (atMs - this.#movedAtMs > STANDSTILL_MS) {
      this.#movedAtMs = atMs;
    }
    if (generation > GENERATIONS_AT_STANDSTILL_MAX) {
      broken(
        `time stands still: within ${STANDSTILL_MS} ms of ${this.#movedAtMs} ms one event brought about the next ${generation} times`,
      );
    }
    this.#generation = generation;
    this.#nowMs = atMs;
  }
}
