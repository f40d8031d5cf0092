// Finds the timers of node:timers that an application starts. They stay on real time, since the test runner needs them.
// test/applications/hosting/runtime-assumptions.test.ts checks the private fields of a timer that this file reads.
import { createHook } from "node:async_hooks";
import { createRequire } from "node:module";
import process from "node:process";
import { interceptCalls, replaceProperties } from "@kvorum/host";

export interface RealTimer {
  readonly name: string;
  readonly delayMs: unknown;
  readonly isOver: () => boolean;
}

/** Undefined if the calling code is not the application's. */
type FindListener = () => ((timer: RealTimer) => void) | undefined;

const SLEEP = "a sleep of node:timers/promises";

// Not imported: that would fix the modules' named exports under Deno.
const load = process.getBuiltinModule ?? createRequire(process.execPath);
const [timers, promises] = [load("node:timers"), load("node:timers/promises")];
const UNMOCKED = [timers, promises].map((module) => ({
  module,
  functions: Object.fromEntries(Object.entries(module).filter(([, value]) => typeof value === "function")),
}));

/**
 * @param updateNamedExports copies the functions of the built-in modules to their named exports. It is not shown those of mock
 * timers, which would stay there after the mock has been removed
 */
export function watchRealTimers(find: FindListener, ended: AbortSignal, updateNamedExports: () => void): void {
  const updated = new AbortController();
  for (const { module, functions } of UNMOCKED) {
    replaceProperties(module, functions, updated.signal);
  }
  try {
    interceptTimers(find, updated.signal);
    updateNamedExports();
  } finally {
    updated.abort();
  }
  interceptTimers(find, ended);
  if ("deno" in process.versions) {
    watchImportedSleeps(find, ended);
  }
}

function interceptTimers(find: FindListener, ended: AbortSignal): void {
  const intercept = interceptCalls(find, ended);
  for (const [target, name] of [
    [promises, "setTimeout"],
    [promises.scheduler, "wait"],
  ] as const) {
    intercept(target, name, (report, { values: [delayMs], real }) => {
      let isOver = false;
      report({ name: SLEEP, delayMs, isOver: () => isOver });
      return Promise.resolve(real()).finally(() => {
        isOver = true;
      });
    });
  }
  intercept(promises, "setInterval", (report, { values: [delayMs], real }) => {
    let isOver = false;
    const ticks = real() as AsyncIterable<unknown>;
    report({ name: "an interval of node:timers/promises", delayMs, isOver: () => isOver });
    return (async function* () {
      try {
        yield* ticks;
      } finally {
        isOver = true;
      }
    })();
  });
  for (const name of ["setTimeout", "setInterval"]) {
    intercept(timers, name, (report, { values: [, delayMs], real }) => {
      const timer = real();
      report({ name: "a timer of node:timers", delayMs, isOver: () => isTimerOver(timer) });
      return timer;
    });
  }
}

/** Deno never updates named exports. A sleep is a timer whose callback is a promise's `resolve`. On Node, a hook slows every promise. */
function watchImportedSleeps(find: FindListener, ended: AbortSignal): void {
  const init = (_id: number, type: string, _trigger: number, timer: object): void => {
    const { _onTimeout: callback, _idleTimeout: delayMs } = Object(timer);
    if (type === "Timeout" && callback?.name === "" && String(callback).endsWith("{ [native code] }")) {
      find()?.({ name: SLEEP, delayMs, isOver: () => isTimerOver(timer) });
    }
  };
  const hook = createHook({ init }).enable();
  ended.addEventListener("abort", () => hook.disable());
}

/** Libraries keep unreferenced timers for housekeeping. */
function isTimerOver(timer: unknown): boolean {
  return Object(timer)._destroyed === true || Object(timer).hasRef?.() === false;
}
