// Hosts an application on a test cluster's time, which overtakes none of the real work that the host tracks.
import {
  type ApplicationClock,
  hostApplication,
  interceptCalls,
  type RealWork,
  type RealWorkTracker,
  ROUTED_STORES,
  replaceProperties,
} from "@kvorum/host";
import { nextIteration } from "@kvorum/runtime";
import { ClusterClock } from "./cluster-clock.ts";
import { expectRefusalsAfter } from "./expected-rejections.ts";
import { Fetches } from "./fetches.ts";
import { IMMEDIATES_AWAITED_MAX } from "./limits.ts";
import { watchRealTimers } from "./real-timers.ts";
import { warnOfStrandedIntervals } from "./stranded-intervals.ts";
import type { TestCluster } from "./test-time.ts";
import { findCurrentFetch } from "./tracked-fetch.ts";
import { UntrackedWork } from "./untracked-work.ts";
import { suspendForWorker } from "./worker-pace.ts";

/** Of the application that is hosted now. */
let hosted: TestTracker | undefined;
/** The global `fetch` that `trackSavedFetch` has put in place. */
let importedFetch: unknown;
/** The `fetch` that each routing found, by the wrapper that it put there. A stub that is removed late puts that wrapper back. */
const WRAPPED_FETCHES = new WeakMap<object, unknown>();
const HOSTING_CLUSTERS = new WeakSet<TestCluster>();

/** Code that saves `fetch` from now on, as a mock or an API client does, is tracked by every later cluster. Until then, calls pass through. */
export function trackSavedFetch(): void {
  const intercept = interceptCalls(() => (hosted?.isOutside === false ? hosted : undefined));
  intercept(globalThis, "fetch", ({ fetches }, { real }) => fetches.track("imported", real));
  importedFetch = globalThis.fetch;
}

/** @param ended restores the globals. A replacement that a mock puts back later calls the real function */
export function hostOnClusterTime(cluster: TestCluster, ended: AbortSignal): void {
  const clock = new ClusterClock(cluster, ended);
  const untracked = new UntrackedWork(cluster, ended);
  const tracker = new TestTracker(cluster, clock, untracked, ended);
  hosted = tracker;
  ended.addEventListener("abort", () => {
    hosted = hosted === tracker ? undefined : hosted;
  });
  const isApplication = (): boolean => !tracker.isOutside && !ended.aborted;
  const findRealWork = (): TestTracker | undefined => (isApplication() ? tracker : undefined);
  const applicationClock = exceptForFetch(clock, tracker);
  // The timers of a caller that does not await close() must fire.
  const findClock = (): ApplicationClock | undefined =>
    isApplication() && !cluster.mayCloserBeRunning ? applicationClock : undefined;
  const environment = {
    findClock,
    findRandom: () => undefined,
    findRealWork: (kind: RealWork["kind"]) => (kind === "fetch" ? undefined : findRealWork()),
  };
  cluster.testTime?.observeCalls(() => findCurrentFetch()?.callStarted());
  const foundFetch = globalThis.fetch;
  if (foundFetch !== importedFetch) {
    interceptCalls(findRealWork, ended)(globalThis, "fetch", ({ fetches }, { real }) => fetches.track("mock", real));
  }
  watchRealTimers(
    () => (isApplication() ? (timer) => untracked.noteTimer(timer) : undefined),
    ended,
    () => hostApplication({ stores: ROUTED_STORES, environment }, ended),
  );
  WRAPPED_FETCHES.set(Object(globalThis.fetch), foundFetch);
  if (!HOSTING_CLUSTERS.has(cluster)) {
    HOSTING_CLUSTERS.add(cluster);
    cluster.closing.addEventListener("abort", () => restoreFetch(cluster, foundFetch));
  }
  interceptCalls(findRealWork, ended)(globalThis, "setImmediate", (_, { real }) => {
    const immediate = real();
    tracker.immediateRequested();
    return immediate;
  });
  warnOfStrandedIntervals(clock, untracked, ended);
}

/** Puts back the `fetch` that the cluster's first routing found, which removes a later stub. Reactions to the close still get that stub. */
function restoreFetch(cluster: TestCluster, found: typeof fetch): void {
  const last = WRAPPED_FETCHES.get(globalThis.fetch) ?? globalThis.fetch;
  const restore = (): void => {
    // Otherwise the test has removed the mock `found` itself, or the next test has set a stub while the cluster was closing.
    if (globalThis.fetch === last && last !== importedFetch) {
      replaceProperties(globalThis, { fetch: found });
    }
  };
  if (hosted === undefined) {
    cluster.closed.addEventListener("abort", restore);
  } else if (hosted.cluster === cluster) {
    hosted.ended.addEventListener("abort", restore);
  }
}

/**
 * Node's `fetch` uses the global timers, and waits for one before it reuses a connection. Those stay real.
 * test/applications/hosting/runtime-assumptions.test.ts checks the stack frame by which they are recognized.
 */
function exceptForFetch(clock: ClusterClock, tracker: TestTracker): ApplicationClock {
  const isCalledByFetch = (): boolean => {
    const trace = { stack: "" };
    Error.captureStackTrace(trace, start);
    // The lines are the heading, the global function and its caller.
    return String(trace.stack).split("\n", 3)[2]?.includes("node:internal/deps/undici") === true;
  };
  // A stack trace is slow, so it is taken only during a fetch.
  const start: ApplicationClock["timers"]["start"] = (...parameters) =>
    tracker.fetches.isAnyInFlight && isCalledByFetch() ? undefined : clock.timers.start(...parameters);
  return {
    timers: { start, clear: (id) => clock.timers.clear(id) },
    wallNowMs: () => clock.wallNowMs(),
    nowMs: () => clock.nowMs(),
  };
}

class TestTracker implements RealWorkTracker {
  isOutside = false;
  readonly fetches: Fetches;
  readonly cluster: TestCluster;
  readonly ended: AbortSignal;
  readonly #clock: ClusterClock;
  readonly #untracked: UntrackedWork;
  #immediates: "none" | "requested" | "awaited" = "none";

  constructor(cluster: TestCluster, clock: ClusterClock, untracked: UntrackedWork, ended: AbortSignal) {
    this.fetches = new Fetches(cluster, clock, untracked, ended);
    this.cluster = cluster;
    this.ended = ended;
    this.#clock = clock;
    this.#untracked = untracked;
  }

  outside<T>(work: () => T): T {
    const wasOutside = this.isOutside;
    this.isOutside = true;
    try {
      return work();
    } finally {
      this.isOutside = wasOutside;
    }
  }

  track<T>(work: RealWork, result: Promise<T>): Promise<T> {
    if (!this.isOutside) {
      this.#untracked.noteTracked(work.name);
    }
    const { testTime } = this.cluster;
    const period = testTime?.causes.period ?? 0;
    const end = work.mayBeEndless
      ? suspendForWorker(work, this.cluster, this.#clock, () => this.#untracked.noteBusyWorker(work.name))
      : this.#suspend(result);
    return result.finally(() => {
      testTime?.causes.resume(period);
      expectRefusalsAfter(this.cluster.closing);
      end();
    });
  }

  /** The sockets of a `fetch`, and of its server in this process, are part of tracked work. */
  noteUntracked(name: string, isOver?: () => boolean): void {
    if (!this.fetches.isAnyInFlight) {
      this.#untracked.note(name, isOver);
    }
  }

  immediateRequested(): void {
    const isAwaiting = this.#immediates !== "none";
    this.#immediates = "requested";
    if (!isAwaiting) {
      void this.#holdForImmediates();
    }
  }

  #suspend(result: Promise<unknown>): () => void {
    void this.cluster.suspendDuring(result);
    // A skip that began meanwhile would continue after the work, to a timeout that has been cleared.
    return this.#clock.holdTimers(Number.POSITIVE_INFINITY);
  }

  /** During a wait, calls stand still too. Otherwise a test may be using `setImmediate` to let its calls finish. */
  async #holdForImmediates(): Promise<void> {
    const { testTime } = this.cluster;
    const holds = [
      testTime?.hasWaits === true ? testTime.suspendCalls(Number.POSITIVE_INFINITY) : testTime?.holdWaits(),
    ];
    for (let iterations = 1; this.#immediates === "requested"; iterations++) {
      this.#immediates = "awaited";
      await nextIteration();
      if (iterations === IMMEDIATES_AWAITED_MAX) {
        holds.pop()?.();
      }
    }
    this.#immediates = "none";
    holds.pop()?.();
  }
}
