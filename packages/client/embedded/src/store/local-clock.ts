// The clock of a replica embedded in an application, with timers that do not keep the process alive. No input comes from a network,
// so a replica step can run as a microtask without waiting for the event loop: operations submitted in the same tick are already
// queued by then.
//
// The replica cannot run while the application blocks the thread, as at a breakpoint. Its monotonic time stands still meanwhile, so
// that no operation times out for that reason. Expiry and queues use wall time, which continues.
import { createInstantMs, createWallMs, type InstantMs } from "@kvorum/base";
import type { Clock } from "@kvorum/replica";
import { realTime } from "@kvorum/runtime";
import { createWallClock } from "@kvorum/transport";
import { CALLBACK_DELAY_MS_MAX, MICROTASK_RUN_MS_MAX } from "../limits.ts";

/**
 * A loop of awaited reads would run entirely in microtasks and starve the program's timers and sockets, so a step
 * yields to the event loop every MICROTASK_RUN_MS_MAX.
 */
export function createLocalClock(wallNowMs: () => number): Clock {
  const time = new UnblockedTime();
  const timers = createWallClock({ keepsAlive: false, now: () => time.now() });
  let loopedAtMs = Number.NEGATIVE_INFINITY;
  return {
    now: timers.now,
    wallNow: () => createWallMs(wallNowMs()),
    callAt(atMs, callback) {
      const due = time.expect(Math.max(atMs, time.now()), callback);
      const cancel = timers.callAt(atMs, due.run);
      return () => {
        due.forget();
        cancel();
      };
    },
    callSoon(callback) {
      const nowMs = time.now();
      const { run } = time.expect(nowMs, callback);
      if (nowMs - loopedAtMs < MICROTASK_RUN_MS_MAX) {
        void Promise.resolve().then(run); // Jest fakes queueMicrotask
        return;
      }
      realTime.setImmediate(() => {
        loopedAtMs = time.now();
        run();
      });
    },
  };
}

interface DueCallback {
  readonly atMs: number;
  run(): void;
  forget(): void;
}

/** Monotonic time that stops CALLBACK_DELAY_MS_MAX after a callback was due, until that callback runs. */
class UnblockedTime {
  /** A timer and a step, or little more. */
  #due: DueCallback[] = [];
  #blockedMs = 0;

  now(): InstantMs {
    const nowMs = realTime.nowMs() - this.#blockedMs;
    let limitMs = nowMs;
    for (const { atMs } of this.#due) {
      limitMs = Math.min(limitMs, atMs + CALLBACK_DELAY_MS_MAX);
    }
    this.#blockedMs += nowMs - limitMs;
    return createInstantMs(limitMs);
  }

  expect(atMs: number, callback: () => void): DueCallback {
    const due: DueCallback = {
      atMs,
      run: () => {
        this.now(); // Accounts for the delay of this callback.
        due.forget();
        callback();
      },
      forget: () => {
        this.#due = this.#due.filter((other) => other !== due);
      },
    };
    this.#due.push(due);
    return due;
  }
}
