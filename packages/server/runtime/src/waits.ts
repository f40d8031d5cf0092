// For code that runs in a user's test. fake-timers also replaces the imports of node:timers/promises, which then never resolve.
import { realTime } from "./real-time.ts";

/** Resolves in the next iteration of the event loop. */
export function nextIteration(): Promise<void> {
  return new Promise((resolve) => realTime.setImmediate(resolve));
}

export function delay(durationMs: number): Promise<void> {
  return new Promise((resolve) => realTime.setTimeout(resolve, durationMs));
}
