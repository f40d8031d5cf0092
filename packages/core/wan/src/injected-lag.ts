// The amount of the fault `lag`, as users write it and as JSON holds it. A replica has a pause as an infinite delay.
import { parseDelayMs } from "./with-lag.ts";

/** A delay in ms, or one without end. */
export type InjectedLag = number | "pause";

/** @throws KvorumError invalid_argument */
export function parseInjectedLag(delay: number | string): InjectedLag {
  return delay === "pause" ? delay : parseDelayMs(delay, 'a lag is "pause", or');
}

export function delayMsFromLag(lag: InjectedLag | null | undefined): number | null {
  return lag === "pause" ? Number.POSITIVE_INFINITY : (lag ?? null);
}

export function lagFromDelayMs(delayMs: number | null | undefined): InjectedLag | null {
  return delayMs === Number.POSITIVE_INFINITY ? "pause" : (delayMs ?? null);
}
