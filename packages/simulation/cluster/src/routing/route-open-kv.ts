// Routes an application's Deno.openKv() handles to the current test's cluster. The state is global because Deno.openKv is.
import { createHash } from "node:crypto";
import { resolve } from "node:path";
import { KvorumError } from "@kvorum/base";
import { DenoKv, HandleRouter, installOpenKv, type Route, RoutedBackend } from "@kvorum/hook";
import { realTime } from "@kvorum/runtime";
import type { EmulatedCluster } from "../simulated/emulated-cluster.ts";
import { ApplicationTimers, type Timer } from "./application-timers.ts";
import { TIMER_SKIP_AFTER_MS } from "./limits.ts";
import { type ApplicationClock, replaceClocks } from "./replace-clocks.ts";
import { replaceProperties } from "./replace-properties.ts";

export interface RouteOpenKvOptions {
  /** Where the application runs. Default: the topology's primary region. */
  readonly region?: string | undefined;
  /** Puts Date, performance.now, setTimeout, setInterval and AbortSignal.timeout on the cluster's clock. Default: false. */
  readonly virtualTime?: boolean | undefined;
}

export interface OpenKvRouting extends Disposable {
  /** Runs `work` as if in `region`, including what it does asynchronously. Several may run concurrently. */
  inRegion<T>(region: string, work: () => T): T;
}

const NATIVE_METHODS = ["get", "getMany", "list", "set", "delete", "atomic", "enqueue", "watch", "listenQueue"];

/** The router of all handles that the routed Deno.openKv() returns. */
export const HANDLE_ROUTER: HandleRouter = new HandleRouter();
const NativeKv: { readonly prototype: object } | undefined = Reflect.get(globalThis, "Deno")?.Kv;
let current: AbortController | undefined;
let memoryDatabases = 0;

/** From now on Deno.openKv() returns handles that follow routeOpenKv(). */
export function installRoutedOpenKv(): void {
  installOpenKv(async (path) => new RoutedBackend(HANDLE_ROUTER, databaseOf(path)));
}

/**
 * Sends the calls of Deno.openKv() handles to `cluster`, until it is closed, the result is disposed, or this is called again.
 * An application that opens its handle at module level must be imported after "kvorum/testing/register", or after this call.
 * @throws KvorumError closed — the cluster is closed
 * @example
 * await using cluster = await createCluster("deploy");
 * routeOpenKv(cluster, { region: "asia-southeast1", virtualTime: true });
 */
export function routeOpenKv(
  cluster: EmulatedCluster,
  { region = cluster.topology.primaryRegion, virtualTime = false }: RouteOpenKvOptions = {},
): OpenKvRouting {
  if (cluster.closing.aborted) {
    throw new KvorumError("closed", "routeOpenKv: the cluster is closed");
  }
  const routing = new AbortController();
  const ended = routing.signal;
  const routes = new Map<string, Route>();
  const routeTo = (name: string): Route => {
    const route = routes.get(name) ?? { open: (database) => cluster.client(name, { database }), ended };
    routes.set(name, route);
    return route;
  };
  cluster.closing.addEventListener("abort", () => routing.abort(), { signal: ended });
  interceptOpenKv(routing)(routeTo(region));
  if (virtualTime) {
    const clock = createClusterClock(cluster, ended);
    replaceClocks(() => clock, ended);
  }
  return { inRegion: (name, work) => HANDLE_ROUTER.run(routeTo(name), work), [Symbol.dispose]: () => routing.abort() };
}

/**
 * Takes over Deno.openKv() until `routing` is aborted, which the next call does.
 * @returns a function that sets where the handles' calls go
 */
export function interceptOpenKv(routing: AbortController): (route: Route) => void {
  current?.abort();
  current = routing;
  installRoutedOpenKv();
  if (NativeKv !== undefined && NativeKv !== DenoKv) {
    replaceProperties(
      NativeKv.prototype,
      Object.fromEntries(NATIVE_METHODS.map((name) => [name, refuseNativeHandle])),
      routing.signal,
    );
  }
  return (route) => HANDLE_ROUTER.setDefault(route);
}

function databaseOf(path: string | undefined): string {
  if (path === undefined) {
    return "";
  }
  return path === ":memory:"
    ? `memory-${++memoryDatabases}`
    : `path-${createHash("sha256").update(resolve(path)).digest("hex").slice(0, 16)}`;
}

/** Otherwise a test would pass against SQLite without ever reaching the cluster. */
function refuseNativeHandle(): never {
  throw new KvorumError(
    "invalid_argument",
    'this handle is on Deno\'s own store and cannot be routed: import "kvorum/testing/register" before the module that opened it',
  );
}

/**
 * An application's clock on a cluster's time. A timer fires when the cluster's time reaches it. An application that
 * only sleeps would wait forever, so time skips to the next timer after a short real delay. Skipping at once would
 * fire every timeout while the application waits for real I/O.
 * @param ended cancels the pending timers
 */
function createClusterClock(cluster: EmulatedCluster, ended: AbortSignal): ApplicationClock {
  const dueAtMs = new Map<Timer, number>();
  let skipTimer: NodeJS.Timeout | undefined;
  const scheduleSkip = (): void => {
    realTime.clearTimeout(skipTimer);
    const { nowMs } = cluster;
    let nextAtMs = Number.POSITIVE_INFINITY;
    for (const [timer, atMs] of dueAtMs) {
      nextAtMs = timer.hasRef() ? Math.min(nextAtMs, atMs) : nextAtMs;
    }
    if (Number.isFinite(nextAtMs) && !ended.aborted) {
      const skip = (): void => (cluster.nowMs === nowMs ? void cluster.sleepUntil(nextAtMs, ended) : scheduleSkip());
      skipTimer = realTime.setTimeout(skip, Math.max(0, Math.min(nextAtMs - nowMs, TIMER_SKIP_AFTER_MS)));
    }
  };
  const timers = new ApplicationTimers((delayMs, callback, timer) => {
    const atMs = cluster.nowMs + delayMs;
    const cancel = cluster.callAt(atMs, callback);
    dueAtMs.set(timer, atMs);
    return () => {
      dueAtMs.delete(timer);
      cancel();
    };
  }, scheduleSkip);
  ended.addEventListener("abort", () => {
    for (const timer of dueAtMs.keys()) {
      timers.clear(Number(timer));
    }
  });
  const offsetMs = performance.now() - cluster.nowMs;
  return { timers, wallNowMs: () => cluster.wallNowMs, nowMs: () => cluster.nowMs + offsetMs };
}
