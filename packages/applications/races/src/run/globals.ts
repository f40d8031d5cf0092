// Gives each actor its own clock, timers and random values. Code outside an actor, such as the test runner's, keeps the real ones.
import type { Prng } from "@kvorum/base";
import {
  type ApplicationClock,
  type ApplicationRandom,
  ApplicationTimers,
  hostApplication,
  type RealWork,
  type RealWorkTracker,
  ROUTED_STORES,
  replaceNodeClocks,
} from "@kvorum/host";
import { realTime } from "@kvorum/runtime";
import { isCalledByApplication } from "@kvorum/sdk";
import { START_WALL_MS } from "../limits.ts";
import { type Context, context, currentContext, type Pinning, type Run } from "./run.ts";
import { captureStack } from "./stacks.ts";
import { findWarmUpTimers } from "./warm-up-timers.ts";

/** Changes ids and codes, but hardly ever a jitter or a branch. */
const RANDOM_PERTURBATION = 1.234_567e-5;

const timersByRun = new WeakMap<Run, ApplicationTimers>();

/** Deno fixes the named exports of a built-in module at its first import, so call this before the application is loaded. */
export function prepareGlobals(): void {
  replaceNodeClocks(findClock);
}

export function hostActors(ended: AbortSignal): void {
  hostApplication({ stores: ROUTED_STORES, environment: { findClock, findRandom, findRealWork } }, ended);
  prepareGlobals();
}

function findRandom(): ApplicationRandom | undefined {
  const caller = findCaller();
  if (caller === undefined || caller.run.isOver) {
    return undefined;
  }
  const { run, actor } = caller;
  return {
    float: () => {
      const prng = pinningOf(caller) === undefined ? actor.random("math") : actor.pinnedRandom(captureStack()());
      for (let i = 0; actor.origin !== undefined && i < (run.options.randomVariant ?? 0); i++) {
        prng.float();
      }
      const value = prng.float() + prng.float() / 2 ** 32;
      return run.options.isPerturbed ? (value + RANDOM_PERTURBATION) % 1 : value;
    },
    streamFor: (purpose) =>
      purpose === "uuid" && pinningOf(caller) === "distinct" ? actor.random("ids") : idStream(caller),
  };
}

/** A replay answers `fetch` from its recording. Its framework reads files to compile a route, and only at the first request. */
function findRealWork(kind: RealWork["kind"]): RealWorkTracker | undefined {
  const caller = findCaller();
  if (caller === undefined || caller.run.isOver) {
    return undefined;
  }
  if (caller.run.options.isReplay && (kind === "fetch" || (kind === "local" && !isCalledByApplication()))) {
    return undefined;
  }
  return {
    outside: (work) => context.run(undefined, work),
    track: ({ release }, result) => {
      caller.run.eventLoop.onProgress(caller.actor, "crypto");
      return caller.run.eventLoop.track(result, release);
    },
  };
}

function findCaller(): Context | undefined {
  const caller = currentContext();
  return caller?.actor.role === "atomic" ? undefined : caller;
}

function findClock(): ApplicationClock | undefined {
  const caller = findCaller();
  if (caller === undefined || (caller.run.options.isReplay && caller.run.isOver)) {
    const timers = findWarmUpTimers();
    return timers && { timers: applicationTimersOnly(timers), wallNowMs: realTime.wallNowMs, nowMs: realTime.nowMs };
  }
  const { run, actor } = caller;
  const pinning = pinningOf(caller);
  const pinnedAtMs = run.pinnedAtMs + (pinning === "distinct" ? (actor.origin ?? 0) : 0);
  const wallNowMs = (): number => (pinning === undefined ? run.store.nowMs + actor.aheadMs : pinnedAtMs);
  const timers = timersByRun.getOrInsertComputed(
    run,
    () => new ApplicationTimers((delayMs, callback) => run.setTimer(delayMs, callback)),
  );
  const nowMs = (): number => wallNowMs() - START_WALL_MS;
  return { timers: run.options.isReplay ? applicationTimersOnly(timers) : timers, wallNowMs, nowMs };
}

/** A framework's timers guard real I/O, such as a compilation, which virtual time would overtake. */
function applicationTimersOnly(timers: ApplicationClock["timers"]): ApplicationClock["timers"] {
  return {
    start: (...parameters) => (isCalledByApplication() ? timers.start(...parameters) : undefined),
    clear: (id) => timers.clear(id),
  };
}

/** Setup keeps its usual values, so that a pinned run starts on the same data. */
function pinningOf({ run, actor }: Context): Pinning["values"] | undefined {
  return actor.origin === undefined ? undefined : run.options.pinning?.values;
}

function idStream(caller: Context): Prng {
  const { run, actor } = caller;
  if (pinningOf(caller) !== undefined) {
    return actor.pinnedRandom();
  }
  return actor.random(run.options.isPerturbed ? "perturbed ids" : "ids");
}
