// Gives an application the stores, the clock and the random values of the tool that runs it, and tells the tool about its real work.
// Other code, such as a test runner's, keeps the real ones.
import nodeCrypto, { randomUUID } from "node:crypto";
import { syncBuiltinESMExports } from "node:module";
import type { Prng } from "@kvorum/base";
import { type FindTracker, interceptRealWork } from "./real-work.ts";
import { type ApplicationClock, replaceClocks } from "./replace-clocks.ts";
import { interceptCalls } from "./replace-properties.ts";
import { hostStores, type StoreHost } from "./stores.ts";

export interface ApplicationRandom {
  /** For Math.random(). */
  float(): number;
  /** For the functions of `crypto`. */
  streamFor(purpose: "uuid" | "bytes"): Prng;
}

interface ApplicationHost {
  readonly stores: StoreHost;
  /** Null: the application keeps the real clock and random values. */
  readonly environment: VirtualEnvironment | null;
}

/** Each function is about the calling code, and returns undefined if that keeps what it had before. */
export interface VirtualEnvironment {
  readonly findClock: () => ApplicationClock | undefined;
  readonly findRandom: () => ApplicationRandom | undefined;
  /** Without a tracker, the timeouts of a virtual clock would overtake real work. */
  readonly findRealWork: FindTracker;
}

/** For each replacement of randomUUID, the function that finds its random values. */
const finders = new WeakMap<object, unknown>();

/** @param ended restores the globals */
export function hostApplication({ stores, environment }: ApplicationHost, ended: AbortSignal): void {
  hostStores(stores, ended);
  if (environment === null) {
    return;
  }
  const { findClock, findRandom, findRealWork } = environment;
  replaceClocks(findClock, ended);
  replaceRandom(findRandom, ended);
  interceptRealWork(findRealWork, ended);
  // Updating the named exports of all built-in modules costs as much as a short search. They keep the replacements of the first
  // search, which work for later ones too and call the real functions in between.
  finders.set(nodeCrypto.randomUUID, findRandom);
  if (finders.get(randomUUID) !== findRandom) {
    syncBuiltinESMExports();
  }
}

/** randomFillSync stays real, since the SDK takes its client ids from it. */
function replaceRandom(findRandom: () => ApplicationRandom | undefined, ended: AbortSignal): void {
  const intercept = interceptCalls(findRandom, ended);
  intercept(Math, "random", (random) => random.float());
  for (const target of [crypto, nodeCrypto]) {
    intercept(target, "randomUUID", (random) => uuidFrom(random.streamFor("uuid")));
  }
  intercept(nodeCrypto, "randomUUIDv7", (random) => uuidV7From(random.streamFor("uuid")));
  // The real functions validate the arguments and allocate the result.
  intercept(crypto, "getRandomValues", (random, { real }) => overwrite(real(), random.streamFor("bytes")));
  intercept(nodeCrypto, "randomBytes", (random, { real }) => overwrite(real(), random.streamFor("bytes")));
  intercept(nodeCrypto, "randomInt", (random, { real, values: [first, second] }) => {
    const [min, max] = typeof second === "number" ? [Number(first), second] : [0, Number(first)];
    return real() === undefined ? undefined : random.streamFor("bytes").integer(min, max - 1);
  });
}

function overwrite(view: unknown, prng: Prng): unknown {
  if (ArrayBuffer.isView(view)) {
    const bytes = new Uint8Array(view.buffer, view.byteOffset, view.byteLength);
    bytes.set(bytes.map(() => Math.floor(prng.float() * 256)));
  }
  return view;
}

/** It begins with the time of `Date`, which is the caller's. */
function uuidV7From(prng: Prng): string {
  const time = Date.now().toString(16).padStart(12, "0");
  return `${time.slice(0, 8)}-${time.slice(8)}-7${uuidFrom(prng).slice("xxxxxxxx-xxxx-4".length)}`;
}

function uuidFrom(prng: Prng): string {
  return "xxxxxxxx-xxxx-4xxx-yxxx-xxxxxxxxxxxx".replace(/[xy]/g, (digit) =>
    Math.floor(digit === "x" ? prng.float() * 16 : 8 + prng.float() * 4).toString(16),
  );
}
