// Holds a test's clock for the fetches in flight, within limits of real time.
import { FETCH_WAIT_MS_MAX } from "@kvorum/host";
import { realTime } from "@kvorum/runtime";
import type { ClusterClock } from "./cluster-clock.ts";
import { expectRefusalsAfter } from "./expected-rejections.ts";
import { CALLS_WAIT_FOR_FETCH_MS_MAX, FETCH_WAIT_AFTER_STALL_MS_MAX, FETCHES_WAIT_MS_MAX } from "./limits.ts";
import type { TestCluster } from "./test-time.ts";
import { findCurrentFetch, type History, TrackedFetch } from "./tracked-fetch.ts";
import { capturePlace, type FindPlace, type UntrackedWork } from "./untracked-work.ts";

/** `imported` is the global `fetch` when kvorum/testing was imported, and `mock` a later one that routeOpenKv() found in its place. */
export type FetchFunction = "imported" | "mock";

export class Fetches {
  readonly #cluster: TestCluster;
  readonly #clock: ClusterClock;
  readonly #untracked: UntrackedWork;
  readonly #inFlight = new Set<TrackedFetch>();
  readonly #histories: Record<FetchFunction, History> = {
    imported: { hasLastStalled: false, suspendsCalls: true },
    mock: { hasLastStalled: false, suspendsCalls: true },
  };
  /** The real time for which fetches have held a wait at one instant of the clock, counted up to `realAtMs`. */
  #held = { clockAtMs: 0, realAtMs: 0, durationMs: 0 };
  #isPolling = false;

  constructor(cluster: TestCluster, clock: ClusterClock, untracked: UntrackedWork, ended: AbortSignal) {
    this.#cluster = cluster;
    this.#clock = clock;
    this.#untracked = untracked;
    ended.addEventListener("abort", () => {
      for (const fetch of this.#inFlight) {
        fetch.stopHolding();
      }
    });
  }

  get isAnyInFlight(): boolean {
    return this.#inFlight.size > 0;
  }

  /** The fetch includes its body, so that the application reads that from memory. */
  async track(called: FetchFunction, send: () => unknown): Promise<unknown> {
    const { testTime } = this.#cluster;
    const period = testTime?.causes.period ?? 0;
    const findPlace = capturePlace();
    const history = this.#histories[called];
    const caller = findCurrentFetch();
    const fetch: TrackedFetch = new TrackedFetch(history, caller, () => this.#hold(fetch, history, findPlace));
    this.#inFlight.add(fetch);
    const resumeCaller = caller?.callStarted();
    if (this.#findsPolling()) {
      this.#untracked.notePollingFetch(findPlace);
      fetch.stopHolding();
    }
    const response = fetch.receive(send).finally(() => {
      testTime?.causes.resume(period);
      expectRefusalsAfter(this.#cluster.closing);
      resumeCaller?.();
      // The caller reads the body from memory first.
      realTime.setImmediate(() => {
        this.#inFlight.delete(fetch);
        fetch.stopHolding();
      });
    });
    return await response;
  }

  /** A loop of fetches would hold a wait forever. Once it is found, no fetch holds, until one begins outside a wait. */
  #findsPolling(): boolean {
    const { testTime, nowMs } = this.#cluster;
    if (testTime?.hasWaits !== true || nowMs !== this.#held.clockAtMs) {
      this.#held = { clockAtMs: nowMs, realAtMs: 0, durationMs: 0 };
    }
    this.#isPolling = testTime?.hasWaits === true && (this.#isPolling || this.#held.durationMs > FETCHES_WAIT_MS_MAX);
    return this.#isPolling;
  }

  /** A test may call its own server, so the calls and timers of later periods still advance time. */
  #hold(fetch: TrackedFetch, history: History, findPlace: FindPlace): () => void {
    const { testTime } = this.#cluster;
    const startedAtMs = realTime.nowMs();
    const lastPeriod = testTime?.causes.fetchStarted() ?? -1;
    const ends = [this.#clock.holdTimers(lastPeriod), testTime?.holdWaits(), this.#suspendCalls(lastPeriod, history)];
    const limitMs = history.hasLastStalled ? FETCH_WAIT_AFTER_STALL_MS_MAX : FETCH_WAIT_MS_MAX;
    const giveUp = realTime.setTimeout(() => {
      history.hasLastStalled = true;
      this.#untracked.noteStalledFetch(findPlace, limitMs);
      fetch.giveUp();
    }, limitMs);
    return () => {
      realTime.clearTimeout(giveUp);
      const realAtMs = realTime.nowMs();
      this.#held.durationMs += realAtMs - Math.max(startedAtMs, this.#held.realAtMs);
      this.#held.realAtMs = realAtMs;
      testTime?.causes.fetchEnded();
      for (const end of ends) {
        end?.();
      }
    };
  }

  /** A server in this process may be waiting for one of those calls. If it seems so, later fetches do not suspend any. */
  #suspendCalls(lastPeriod: number, history: History): (() => void) | undefined {
    const { testTime } = this.#cluster;
    if (testTime === null || !history.suspendsCalls) {
      return undefined;
    }
    const resume = testTime.suspendCalls(lastPeriod);
    const giveUp = realTime.setTimeout(() => {
      history.suspendsCalls &&= !testTime.hasCallsInFlight;
      resume();
    }, CALLS_WAIT_FOR_FETCH_MS_MAX);
    return () => {
      realTime.clearTimeout(giveUp);
      resume();
    };
  }
}
