// The clock of a replica embedded in an application: wall time, with timers that do not keep the process alive. No
// input comes from a network, so a replica step can run as a microtask without waiting for the event loop: operations
// submitted in the same tick are already queued by then.
import { createInstantMs, createWallMs } from "@kvorum/base";
import type { Clock } from "@kvorum/replica";
import { realTime } from "@kvorum/runtime";
import { createWallClock } from "@kvorum/transport";
import { MICROTASK_RUN_MS_MAX } from "../limits.ts";

/**
 * A loop of awaited reads would run entirely in microtasks and starve the program's timers and sockets, so a step
 * yields to the event loop every MICROTASK_RUN_MS_MAX.
 */
export function createLocalClock(wallNowMs: () => number): Clock {
  const wall = createWallClock({ keepsAlive: false, now: () => createInstantMs(realTime.nowMs()) });
  let loopedAtMs = Number.NEGATIVE_INFINITY;
  return {
    ...wall,
    wallNow: () => createWallMs(wallNowMs()),
    callSoon(callback: () => void): void {
      if (wall.now() - loopedAtMs < MICROTASK_RUN_MS_MAX) {
        void Promise.resolve().then(callback); // Jest fakes queueMicrotask
        return;
      }
      realTime.setImmediate(() => {
        loopedAtMs = wall.now();
        callback();
      });
    },
  };
}
