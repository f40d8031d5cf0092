// Finds the application's intervals that are not on the current cluster's clock, so that a test can be warned when a wait passes their
// tick. One that started before routeOpenKv() runs on real time. One that a module started on an earlier cluster was canceled with that
// cluster, and the module is not evaluated again. The intervals of libraries and test runners are left out.
import process from "node:process";
import { isVirtualTimer, replaceProperties } from "@kvorum/host";
import { callSiteOfStack, isApplicationSite } from "@kvorum/sdk";
import type { ClusterClock } from "./cluster-clock.ts";
import { MODULE_FRAMES_MAX } from "./limits.ts";
import type { UntrackedWork } from "./untracked-work.ts";

interface Interval {
  /** The `file:line` of its setInterval. */
  readonly place: string;
  readonly delayMs: number;
}

interface StrandedInterval extends Interval {
  /** Null if it was canceled with its cluster. */
  readonly realTimer: unknown;
}

type Boundary = (...values: never[]) => unknown;

/** The interval may be the test file's own, such as a progress indicator, and only the user knows whether the test depends on it. */
const REMEDY =
  "If the test needs its ticks, start it after routeOpenKv() in each test: call setInterval there, or import its module there with a " +
  "new query, such as ?test=2. Otherwise ignore this warning, or clear the interval.";

/** By the timer's id. They outlive a test, as a module does. */
const stranded = new Map<number, StrandedInterval>();
let isWatching = false;

/** Call it before the application is imported. Idempotent. */
export function watchRealIntervals(): void {
  if (!isWatching) {
    isWatching = true;
    // The ids of virtual timers are negative.
    observeIntervals(
      (interval, realTimer) => Number(realTimer) > 0 && stranded.set(Number(realTimer), { ...interval, realTimer }),
    );
  }
}

/** Call it once the global timers are on `clock`. */
export function warnOfStrandedIntervals(clock: ClusterClock, untracked: UntrackedWork, ended: AbortSignal): void {
  const started = new Set<string>();
  const ofModules = new Map<object, Interval>();
  observeIntervals((interval, timer, boundary) => {
    started.add(keyOf(interval));
    if (isVirtualTimer(timer) && isModuleLoading(boundary)) {
      ofModules.set(Object(timer), interval);
    }
  }, ended);
  for (const [id, interval] of stranded) {
    const isCleared = (): boolean => !stranded.has(id) || Object(interval.realTimer)._destroyed === true;
    const cause = interval.realTimer === null ? "was canceled with an earlier routeOpenKv()" : "runs on real time";
    if (isCleared()) {
      stranded.delete(id);
    } else {
      // The application may be loaded again, and then this test has its own interval.
      const isOver = (): boolean => isCleared() || started.has(keyOf(interval));
      untracked.noteInterval({
        ...interval,
        name: `an interval that ${cause}, so it does not tick`,
        remedy: REMEDY,
        isOver,
      });
    }
  }
  ended.addEventListener("abort", () => {
    for (const [id, interval] of stranded) {
      if (interval.realTimer === null && started.has(keyOf(interval))) {
        stranded.delete(id);
      }
    }
    for (const [timer, interval] of ofModules) {
      if (clock.canceledAtEnd.has(timer)) {
        stranded.set(Number(timer), { ...interval, realTimer: null });
      }
    }
  });
}

function keyOf({ place, delayMs }: Interval): string {
  return `${place} ${delayMs}`;
}

/** @param onStart gets the intervals that the application's own code starts */
function observeIntervals(
  onStart: (interval: Interval, timer: unknown, boundary: Boundary) => unknown,
  ended?: AbortSignal,
): void {
  const start = (real: Boundary, self: unknown, values: unknown[]): unknown => {
    const timer = Reflect.apply(real, self, values);
    const { frames } = callSiteOfStack(String(captureStack(start, 1).stack));
    if (frames[0] !== undefined && isApplicationSite(frames)) {
      const place = frames[0].replace(/\?.*(?=:\d+$)/, "");
      onStart({ place, delayMs: Math.max(1, Number(values[1]) || 0) }, timer, start);
    }
    return timer;
  };
  const clear = (real: Boundary, self: unknown, values: unknown[]): unknown => {
    stranded.delete(Number(values[0]));
    return Reflect.apply(real, self, values);
  };
  const replacements = {
    setInterval: new Proxy(setInterval, { apply: start }),
    clearInterval: new Proxy(clearInterval, { apply: clear }),
  };
  replaceProperties(globalThis, replacements, ended);
}

/** Whether the top level of a module calls or awaits the calling code. What a test starts itself ends with that test, as it expects. */
function isModuleLoading(boundary: Boundary): boolean {
  const { prepareStackTrace } = Error;
  Error.prepareStackTrace = (_, sites) => sites;
  let sites: readonly NodeJS.CallSite[];
  try {
    sites = Object(captureStack(boundary, MODULE_FRAMES_MAX).stack);
  } finally {
    Error.prepareStackTrace = prepareStackTrace;
  }
  if ("deno" in process.versions) {
    // Deno does not say where a function begins. It calls a test from its own code, and a module from none or from require().
    const own = sites.filter((site) => !site.getFileName()?.startsWith("ext:core/"));
    const isRequired = own.some((site) => site.getMethodName() === "_compile");
    const last = own.at(-1);
    return isRequired || (!last?.getFunctionName() && last?.getFileName()?.startsWith("ext:") === false);
  }
  // A module is a function without a name that begins in the first line, also under Vitest.
  return sites.some((site) => !site.getFunctionName() && site.getEnclosingLineNumber?.() === 1 && isUsersFile(site));
}

function isUsersFile(site: NodeJS.CallSite): boolean {
  return isApplicationSite(callSiteOfStack(`    at ${site.getFileName()}:1:1`).frames);
}

function captureStack(boundary: Boundary, framesMax: number): { readonly stack?: unknown } {
  const holder = {};
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = framesMax;
  Error.captureStackTrace(holder, boundary);
  Error.stackTraceLimit = stackTraceLimit;
  return holder;
}
