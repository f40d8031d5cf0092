// Routes an application's stores to the current test's cluster.
import { KvorumError } from "@kvorum/base";
import {
  beginRouting,
  type CronTimers,
  HANDLE_ROUTER,
  hostApplication,
  installRoutedCron,
  ROUTED_STORES,
  type Route,
  runRoutedCron,
} from "@kvorum/host";
import { realTime } from "@kvorum/runtime";
import type { EmulatedCluster } from "../emulated/emulated-cluster.ts";
import { hostOnClusterTime } from "../test-clock/cluster-environment.ts";

export { installRoutedOpenKv } from "@kvorum/host";
export { trackSavedFetch } from "../test-clock/cluster-environment.ts";
export { watchRealIntervals } from "../test-clock/stranded-intervals.ts";

/** Ends the virtual clock of the latest routing, which may outlast that routing. */
let latestClock: AbortController | undefined;

export interface RouteOpenKvOptions {
  /** Where the application runs. Default: the topology's primary region. */
  readonly region?: string | undefined;
  /** Puts Date, performance.now, setTimeout, setInterval, AbortSignal.timeout and Deno.cron on the cluster's clock. Default: false. */
  readonly virtualTime?: boolean | undefined;
}

export interface OpenKvRouting extends Disposable {
  /** Runs `work` as if in `region`, including what it does asynchronously. Several may run concurrently. */
  inRegion<T>(region: string, work: () => T): T;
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
    return routes.getOrInsertComputed(name, () => ({ open: (database) => cluster.client(name, { database }), ended }));
  };
  cluster.closing.addEventListener("abort", () => routing.abort(), { signal: ended });
  beginRouting(routing)(routeTo(region));
  latestClock?.abort();
  if (virtualTime) {
    latestClock = startClock(cluster, ended);
  } else {
    hostApplication({ stores: ROUTED_STORES, environment: null }, ended);
  }
  installRoutedCron();
  runRoutedCron(virtualTime ? cronTimersOf(cluster) : REAL_CRON_TIMERS, ended);
  return { inRegion: (name, work) => HANDLE_ROUTER.run(routeTo(name), work), [Symbol.dispose]: () => routing.abort() };
}

/** The clock ends with the routing, or at the end of a close: a job may react to its failed call with a timer or a request. */
function startClock(cluster: EmulatedCluster, routingEnded: AbortSignal): AbortController {
  const clock = new AbortController();
  routingEnded.addEventListener("abort", () => (cluster.closing.aborted ? undefined : clock.abort()));
  cluster.closed.addEventListener("abort", () => clock.abort(), { signal: clock.signal });
  hostOnClusterTime(cluster, clock.signal);
  return clock;
}

/** Unlike a timer, a job's next run is no reason to skip time: the test may be waiting for a socket. */
function cronTimersOf(cluster: EmulatedCluster): CronTimers {
  return {
    wallNowMs: () => cluster.wallNowMs,
    // The delay counts from a wall time in whole ms. A wait that ends at the job's time must find it started.
    callAfter: (delayMs, callback) => cluster.callAt(Math.floor(cluster.nowMs) + delayMs, callback),
  };
}

const REAL_CRON_TIMERS: CronTimers = {
  wallNowMs: () => realTime.wallNowMs(),
  callAfter: (delayMs, callback) => {
    // A test that leaves its cluster open must still end.
    const timer = realTime.setTimeout(callback, delayMs).unref();
    return () => realTime.clearTimeout(timer);
  },
};
