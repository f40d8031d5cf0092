// How time passes for an emulated cluster: as it does, or only as far as somebody waits for it.
import type { WallMs } from "@kvorum/base";
import type { Clock } from "@kvorum/replica";

/**
 * `foreground`: the caller awaits the work, so time advances until it ends. A function: background work that may never end, such as a
 * watch. Time advances for it only while the function says that it has a result coming by that wall time.
 */
export type Demand = "foreground" | ((until: WallMs) => boolean);

export interface ClusterTime {
  readonly clock: Clock;
  /** Time must pass for what begins now. @returns its end, to be called once */
  begin(demand: Demand): () => void;
  /** Lets `durationMs` pass. */
  advance(durationMs: number): Promise<void>;
  /** Lets time pass until an instant, or until `signal` is aborted, which is no error. Many may sleep at once. */
  sleepUntil(atMs: number, signal?: AbortSignal): Promise<void>;
  /** Lets time pass until `work` has ended. */
  passing<T>(work: Promise<T>): Promise<T>;
  /** Lets time pass until `isDone`. @returns whether that was within `withinMs` */
  until(isDone: () => boolean, withinMs: number): Promise<boolean>;
  /** The running callback of the clock settled a promise: whoever waits for it continues before the next callback. */
  promiseSettled(): void;
  /** A disk of this machine is at work for the cluster: nothing else happens in it before `work` has ended. */
  standStill(work: Promise<unknown>): void;
  /** No time passes any more, and no timer is left. */
  stop(): void;
}

/** The cluster's clock for callbacks that settle promises: their reactions run before the next event. */
export function settlingClock(time: ClusterTime): Clock {
  const { clock } = time;
  const settling = (callback: () => void) => (): void => {
    callback();
    time.promiseSettled();
  };
  return {
    now: () => clock.now(),
    wallNow: () => clock.wallNow(),
    callAt: (at, callback) => clock.callAt(at, settling(callback)),
    callSoon: (callback) => clock.callSoon(settling(callback)),
  };
}
