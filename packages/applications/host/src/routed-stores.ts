// Stores that follow the current route, for tests, searches and scripts. The state is global because Deno.openKv is.
import { createHash } from "node:crypto";
import { resolve } from "node:path";
import { KvorumError } from "@kvorum/base";
import { installRoutedCron } from "./cron/routed-cron.ts";
import { Kv as DenoKv } from "./deno-kv/kv.ts";
import { replaceProperties } from "./replace-properties.ts";
import { RoutedBackend } from "./routed-backend.ts";
import { HandleRouter, type Route } from "./router.ts";
import { findHost, hostStores, type Store, type StoreHost } from "./stores.ts";

const NATIVE_METHODS = ["get", "getMany", "list", "set", "delete", "atomic", "enqueue", "watch", "listenQueue"];

/** The router of all routed handles. */
export const HANDLE_ROUTER: HandleRouter = new HandleRouter();

export const ROUTED_STORES = routedStores(databaseOf);

const NativeKv: { readonly prototype: object } | undefined = Reflect.get(globalThis, "Deno")?.Kv;
let current: AbortController | undefined;
let memoryDatabases = 0;

/** @param choose the database of a store, as `databaseOf` gives it */
export function routedStores(choose: typeof databaseOf): StoreHost {
  return {
    takes: (entry) => entry !== "address",
    openHandle: async (store) => new RoutedBackend(HANDLE_ROUTER, choose(store, "")),
    openParts: async (store, name) => new RoutedBackend(HANDLE_ROUTER, choose(store, name)).toParts(),
  };
}

/** From now on the handles of every openKv() and the jobs of Deno.cron() follow routeOpenKv(). */
export function installRoutedOpenKv(until?: AbortSignal): void {
  // A script or `kvorum dev` hosts kvorum's openKv() and runs the jobs itself.
  const isHostedByTool = findHost("local") !== undefined;
  hostStores({ ...ROUTED_STORES, takes: (entry) => entry === "deno" || !isHostedByTool }, until);
  if (!isHostedByTool) {
    installRoutedCron();
  }
}

/**
 * Takes over the handles of ROUTED_STORES until `routing` is aborted, which the next call does.
 * @returns a function that sets where the handles' calls go
 */
export function beginRouting(routing: AbortController): (route: Route) => void {
  current?.abort();
  current = routing;
  if (NativeKv !== undefined && NativeKv !== DenoKv) {
    replaceProperties(
      NativeKv.prototype,
      Object.fromEntries(NATIVE_METHODS.map((name) => [name, refuseNativeHandle])),
      routing.signal,
    );
  }
  return (route) => HANDLE_ROUTER.setDefault(route);
}

/** @param name of a database within the store; empty for its default database */
export function databaseOf(store: Store, name: string): string {
  if (store.kind === "default") {
    return name;
  }
  if (store.kind === "memory") {
    return `memory-${++memoryDatabases}`;
  }
  const path = store.kind === "url" ? resolve(store.url) : store.absolutePath;
  const hash = createHash("sha256").update(name === "" ? path : `${path}\0${name}`);
  return `path-${hash.digest("hex").slice(0, 16)}`;
}

/** Otherwise a test would pass against SQLite without ever reaching the cluster. */
function refuseNativeHandle(): never {
  throw new KvorumError(
    "invalid_argument",
    'this handle is on Deno\'s own store and cannot be routed: import "kvorum/testing/register" before the module that opened it',
  );
}
