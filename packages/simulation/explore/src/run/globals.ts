// Gives each actor its own clock, timers and random values. Code outside an actor, such as the test runner's, keeps the real ones.
import nodeCrypto, { randomUUID } from "node:crypto";
import { syncBuiltinESMExports } from "node:module";
import type { Prng } from "@kvorum/base";
import { realTime } from "@kvorum/runtime";
import { isCalledByApplication } from "@kvorum/sdk";
import {
  type ApplicationClock,
  ApplicationTimers,
  replaceClocks,
  replaceNodeClocks,
  replaceProperties,
} from "@kvorum/sim-cluster/routing";
import { START_WALL_MS } from "../limits.ts";
import { type Context, currentContext, type Pinning, type Run } from "./run.ts";
import { captureStack } from "./stacks.ts";
import { findWarmUpTimers } from "./warm-up-timers.ts";

/** Changes ids and codes, but hardly ever a jitter or a branch. */
const RANDOM_PERTURBATION = 1.234_567e-5;

const replacements = new WeakSet<object>();
const timersByRun = new WeakMap<Run, ApplicationTimers>();

/** Deno fixes the named exports of a built-in module at its first import, so call this before the application is loaded. */
export function prepareGlobals(): void {
  replaceNodeClocks(findClock);
}

export function replaceGlobals(ended: AbortSignal): void {
  replaceClocks(findClock, ended);
  prepareGlobals();
  replaceInActors(Math, "random", ended, (caller) => {
    const { run, actor } = caller;
    const prng = pinningOf(caller) === undefined ? actor.random("math") : actor.pinnedRandom(captureStack()());
    for (let i = 0; actor.origin !== undefined && i < (run.options.randomVariant ?? 0); i++) {
      prng.float();
    }
    const value = prng.float() + prng.float() / 2 ** 32;
    return run.options.isPerturbed ? (value + RANDOM_PERTURBATION) % 1 : value;
  });
  for (const target of [crypto, nodeCrypto]) {
    replaceInActors(target, "randomUUID", ended, (caller) =>
      uuidFrom(pinningOf(caller) === "distinct" ? caller.actor.random("ids") : idStream(caller)),
    );
  }
  // The real functions validate the arguments and allocate the result.
  replaceInActors(crypto, "getRandomValues", ended, (caller, real) => overwrite(real(), idStream(caller)));
  replaceInActors(nodeCrypto, "randomBytes", ended, (caller, real) => overwrite(real(), idStream(caller)));
  replaceInActors(nodeCrypto, "randomInt", ended, (caller, real, [first, second]) => {
    const [min, max] = typeof second === "number" ? [Number(first), second] : [0, Number(first)];
    return real() === undefined ? undefined : idStream(caller).integer(min, max - 1);
  });
  for (const name of Object.getOwnPropertyNames(Object.getPrototypeOf(crypto.subtle))) {
    if (name !== "constructor") {
      replaceInActors(crypto.subtle, name, ended, ({ run, actor }, real) => {
        run.eventLoop.onProgress(actor, "crypto");
        return run.eventLoop.track(Promise.resolve(real()));
      });
    }
  }
  // Updating the named exports of all built-in modules costs as much as a short search. They keep the replacements of the first
  // search, which work for later ones too and call the real functions in between.
  if (!replacements.has(randomUUID)) {
    syncBuiltinESMExports();
  }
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
  const timers = timersByRun.get(run) ?? new ApplicationTimers((delayMs, callback) => run.setTimer(delayMs, callback));
  timersByRun.set(run, timers);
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

function replaceInActors(
  target: object,
  name: string,
  ended: AbortSignal,
  replacement: (caller: Context, real: () => unknown, values: readonly unknown[]) => unknown,
): void {
  const original = Reflect.get(target, name);
  const replaced = (...values: unknown[]): unknown => {
    const real = (): unknown => Reflect.apply(original, target, values);
    const caller = findCaller();
    return caller === undefined || caller.run.isOver ? real() : replacement(caller, real, values);
  };
  replacements.add(replaced);
  replaceProperties(target, { [name]: replaced }, ended);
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

function overwrite(view: unknown, prng: Prng): unknown {
  if (ArrayBuffer.isView(view)) {
    const bytes = new Uint8Array(view.buffer, view.byteOffset, view.byteLength);
    bytes.set(bytes.map(() => Math.floor(prng.float() * 256)));
  }
  return view;
}

function uuidFrom(prng: Prng): string {
  return "xxxxxxxx-xxxx-4xxx-yxxx-xxxxxxxxxxxx".replace(/[xy]/g, (digit) =>
    Math.floor(digit === "x" ? prng.float() * 16 : 8 + prng.float() * 4).toString(16),
  );
}
