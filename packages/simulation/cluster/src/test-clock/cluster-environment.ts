// Hosts an application on a test cluster's time, which overtakes none of the real work that the host tracks.
import {
  type ApplicationClock,
  FETCH_WAIT_MS_MAX,
  hostApplication,
  interceptCalls,
  interceptFetch,
  type RealWork,
  type RealWorkTracker,
  ROUTED_STORES,
} from "@kvorum/host";
import { realTime } from "@kvorum/runtime";
import { ClusterClock } from "./cluster-clock.ts";
import { CALLS_WAIT_FOR_FETCH_MS_MAX, FETCH_WAIT_AFTER_STALL_MS_MAX, IMMEDIATES_AWAITED_MAX } from "./limits.ts";
import { watchRealTimers } from "./real-timers.ts";
import type { TestCluster } from "./test-time.ts";
import { capturePlace, UntrackedWork } from "./untracked-work.ts";

/** Of the application that is hosted now. */
let hosted: TestTracker | undefined;

/** Code that saves `fetch` from now on, as a mock or an API client does, is tracked by every later cluster. Until then, calls pass through. */
export function trackSavedFetch(): void {
  interceptFetch(interceptCalls(() => (hosted?.isOutside === false && !hosted.isStartingFetch ? hosted : undefined)));
}

/** @param ended restores the globals. A replacement that a mock puts back later calls the real function */
export function hostOnClusterTime(cluster: TestCluster, ended: AbortSignal): void {
  const clock = new ClusterClock(cluster, ended);
  const untracked = new UntrackedWork(cluster, ended);
  const tracker = new TestTracker(cluster, clock, untracked);
  hosted = tracker;
  ended.addEventListener("abort", () => {
    hosted = hosted === tracker ? undefined : hosted;
  });
  const isApplication = (): boolean => !tracker.isOutside && !ended.aborted;
  const findRealWork = (): TestTracker | undefined => (isApplication() ? tracker : undefined);
  const applicationClock = exceptForFetch(clock, tracker);
  const findClock = (): ApplicationClock | undefined => (isApplication() ? applicationClock : undefined);
  const environment = { findClock, findRandom: () => undefined, findRealWork };
  watchRealTimers(
    () => (isApplication() ? (timer) => untracked.noteTimer(timer) : undefined),
    ended,
    () => hostApplication({ stores: ROUTED_STORES, environment }, ended),
  );
  interceptCalls(findRealWork, ended)(globalThis, "setImmediate", (_, { real }) => {
    const immediate = real();
    tracker.immediateRequested();
    return immediate;
  });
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
    tracker.isFetching && isCalledByFetch() ? undefined : clock.timers.start(...parameters);
  return {
    timers: { start, clear: (id) => clock.timers.clear(id) },
    wallNowMs: () => clock.wallNowMs(),
    nowMs: () => clock.nowMs(),
  };
}

class TestTracker implements RealWorkTracker {
  isOutside = false;
  /** A `fetch` that is called now is part of a tracked one. */
  isStartingFetch = false;
  readonly #cluster: TestCluster;
  readonly #clock: ClusterClock;
  readonly #untracked: UntrackedWork;
  #fetchesInFlight = 0;
  #hasLastFetchStalled = false;
  #suspendsCalls = true;
  #immediates: "none" | "requested" | "awaited" = "none";

  constructor(cluster: TestCluster, clock: ClusterClock, untracked: UntrackedWork) {
    this.#cluster = cluster;
    this.#clock = clock;
    this.#untracked = untracked;
  }

  get isFetching(): boolean {
    return this.isStartingFetch || this.#fetchesInFlight > 0;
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

  /** A mock is the application's code, and sees its clock. */
  startFetch<T>(work: () => T): T {
    const wasStarting = this.isStartingFetch;
    const causes = this.#cluster.testTime?.causes;
    this.isStartingFetch = true;
    try {
      return causes === undefined ? work() : causes.runInNextPeriod(work);
    } finally {
      this.isStartingFetch = wasStarting;
    }
  }

  async track<T>({ name, release }: RealWork, result: Promise<T>): Promise<T> {
    if (!this.isOutside) {
      this.#untracked.noteTracked(name);
    }
    const causes = this.#cluster.testTime?.causes;
    const period = causes?.period ?? 0;
    const end = release === undefined ? this.#suspend(result) : this.#holdForFetch(release);
    try {
      return await result;
    } finally {
      causes?.resume(period);
      end();
    }
  }

  /** The sockets of a `fetch`, and of its server in this process, are part of tracked work. */
  noteUntracked(name: string, isOver?: () => boolean): void {
    if (this.#fetchesInFlight === 0) {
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
    void this.#cluster.suspendDuring(result);
    // A skip that began meanwhile would continue after the work, to a timeout that has been cleared.
    return this.#clock.holdTimers(Number.POSITIVE_INFINITY);
  }

  /** A test may call its own server, so the calls and timers that the fetch causes still advance time. */
  #holdForFetch(release: () => void): () => void {
    const { testTime } = this.#cluster;
    const findPlace = capturePlace();
    const lastPeriod = testTime?.causes.fetchStarted() ?? -1;
    const holds = [this.#clock.holdTimers(lastPeriod), testTime?.holdWaits(), this.#suspendCalls(lastPeriod)];
    const resume = (): void => {
      for (const end of holds.splice(0)) {
        end?.();
      }
    };
    const limitMs = this.#hasLastFetchStalled ? FETCH_WAIT_AFTER_STALL_MS_MAX : FETCH_WAIT_MS_MAX;
    let hasStalled = false;
    const giveUp = realTime.setTimeout(() => {
      hasStalled = true;
      this.#hasLastFetchStalled = true;
      this.#untracked.noteStalledFetch(findPlace, limitMs);
      resume();
      release();
    }, limitMs);
    this.#fetchesInFlight += 1;
    return () => {
      realTime.clearTimeout(giveUp);
      this.#hasLastFetchStalled = hasStalled;
      // The caller reads the body from memory first.
      realTime.setImmediate(() => {
        this.#fetchesInFlight -= 1;
        testTime?.causes.fetchEnded();
        resume();
      });
    };
  }

  /** A server in this process may be waiting for one of those calls. If it seems so, later fetches do not suspend any. */
  #suspendCalls(lastPeriod: number): (() => void) | undefined {
    const { testTime } = this.#cluster;
    if (testTime === null || !this.#suspendsCalls) {
      return undefined;
    }
    const resume = testTime.suspendCalls(lastPeriod);
    const giveUp = realTime.setTimeout(() => {
      this.#suspendsCalls &&= !testTime.hasCallsInFlight;
      resume();
    }, CALLS_WAIT_FOR_FETCH_MS_MAX);
    return () => {
      realTime.clearTimeout(giveUp);
      resume();
    };
  }

  /** During a wait, calls stand still too. Otherwise a test may be using `setImmediate` to let its calls finish. */
  async #holdForImmediates(): Promise<void> {
    const { testTime } = this.#cluster;
    const holds = [
      testTime?.hasWaits === true ? testTime.suspendCalls(Number.POSITIVE_INFINITY) : testTime?.holdWaits(),
    ];
    for (let iterations = 1; this.#immediates === "requested"; iterations++) {
      this.#immediates = "awaited";
      await new Promise((resolve) => realTime.setImmediate(resolve));
      if (iterations === IMMEDIATES_AWAITED_MAX) {
        holds.pop()?.();
      }
    }
    this.#immediates = "none";
    holds.pop()?.();
  }
}
