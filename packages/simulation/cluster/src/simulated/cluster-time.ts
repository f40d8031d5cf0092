// Time in a simulated cluster: real time, or virtual time that advances only while a caller waits.
import type { WallMs } from "@kvorum/base";
import type { Clock } from "@kvorum/replica";

/** Work that may never end, such as a watch. */
export interface BackgroundDemand {
  /** Time advances for the work only while it has a result coming by that wall time. */
  hasResultBy(until: WallMs): boolean;
  /** How long a deliberate delay may hold that result back. Default: 0. */
  delayMs?(): number;
}

/** `foreground`: the caller awaits the work, so time advances until it ends. */
export type Demand = "foreground" | BackgroundDemand;

export interface ClusterTime {
  readonly clock: Clock;
  /** Requests that time advances for new work. @returns a function that ends the demand, to be called once */
  begin(demand: Demand): () => void;
  /** Advances time by `durationMs`. */
  advance(durationMs: number): Promise<void>;
  /** Advances time to an instant, or until `signal` is aborted, which is not an error. May be called concurrently. */
  sleepUntil(atMs: number, signal?: AbortSignal): Promise<void>;
  /** Advances time until `work` settles. */
  passing<T>(work: Promise<T>): Promise<T>;
  /** Advances time until `isDone`. @returns whether that was within `withinMs` */
  until(isDone: () => boolean, withinMs: number): Promise<boolean>;
  /** The current clock callback settled a promise: its reactions run before the next callback. */
  promiseSettled(): void;
  /** The current clock callback has called the caller's code: all its reactions, however deep, run before the next callback. */
  yieldToCaller(): void;
  /** Suspends the cluster until `work`, which takes real time, settles. */
  suspendDuring(work: Promise<unknown>): void;
  /** Stops time and cancels all timers. */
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
