// The test files of one worker share the global timers, and a gRPC channel of an earlier file may still set some.
import { AsyncLocalStorage } from "node:async_hooks";

const REAL_TIMERS = { setTimeout, setInterval, setImmediate };

/**
 * Runs a test that counts fake timers. Code that the test did not start gets real timers meanwhile, and so is not counted.
 * Precondition: fake timers are installed.
 */
export async function withOwnTimers(run: () => Promise<void>): Promise<void> {
  const scope = new AsyncLocalStorage<true>();
  const fakeTimers = { setTimeout, setInterval, setImmediate };
  for (const name of ["setTimeout", "setInterval", "setImmediate"] as const) {
    Reflect.set(globalThis, name, (...parameters: unknown[]): unknown =>
      Reflect.apply((scope.getStore() ? fakeTimers : REAL_TIMERS)[name], globalThis, parameters),
    );
  }
  try {
    await scope.run(true, run);
  } finally {
    Object.assign(globalThis, fakeTimers);
  }
}
