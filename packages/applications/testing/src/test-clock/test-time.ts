// The time that a test sees on a virtual-time cluster. The files of this directory use these terms:
//
// wait        The test's `advance`, `sleepUntil` or `until`. It advances the clock to its end, and ends there whatever is in flight.
//             KV calls advance the clock too.
// skip        Advances the clock to the next timer of an application that only sleeps, after some real time (cluster-clock.ts).
// jump        During a wait or a skip, passes over idle time without simulating it (idle-jumps.ts).
// hold        Stops the waits for real work that may itself need the clock, such as a `fetch`. Calls and skips continue.
// suspension  Stops the whole simulation for real work, so calls stand still too.
// period      Numbers the stretches between the starts of fetches. While a fetch is in flight, the timers and calls of earlier
//             periods wait for it. Those of later periods may be its server's, and advance the clock (causes.ts).
import { addMs } from "@kvorum/base";
import type { Operation, Outcome } from "@kvorum/kv";
import type { SimCluster, VirtualTime } from "@kvorum/sim-cluster";
import type { SimClientOptions } from "@kvorum/sim-cluster/internals";
import { LOOK_INTERVAL_MS, Sleepers } from "@kvorum/sim-cluster/internals";
import { Causes } from "./causes.ts";
import { IdleJumps } from "./idle-jumps.ts";
import { IdleDetector } from "./idle-stretch.ts";
import { JumpingClock } from "./jumping-clock.ts";

/** What an application's clock uses of an EmulatedCluster. */
export interface TestCluster {
  /** Null on real time, and without jumps. */
  readonly testTime: TestTime | null;
  readonly nowMs: number;
  readonly wallNowMs: number;
  readonly closing: AbortSignal;
  readonly closed: AbortSignal;
  readonly mayCloserBeRunning: boolean;
  callAt(atMs: number, callback: () => void): () => void;
  sleepUntil(atMs: number, signal?: AbortSignal): Promise<void>;
  suspendDuring<T>(work: Promise<T>): Promise<T>;
}

export class TestTime {
  readonly clock: JumpingClock;
  readonly detector: IdleDetector;
  readonly causes = new Causes();
  /** Called when an `advance` or a `sleepUntil` has reached its end. */
  readonly waitEndListeners = new Set<() => void>();
  readonly #time: VirtualTime;
  readonly #jumps: IdleJumps;
  readonly #sleepers: Sleepers;
  readonly #counts = { wait: 0, skip: 0, hold: 0 };
  /** Each ends its `until` if that is over. */
  readonly #checks = new Set<() => void>();
  /** Each ends a suspension, and has the last period whose calls do not. */
  readonly #suspensions = new Map<() => void, number>();
  /** All waits together are one foreground demand of the virtual time. Null while they do not advance it. */
  #endDemand: (() => void) | null = null;
  /** Ends the latest skip. */
  #skipping: AbortController | undefined;
  #onCall: (() => (() => void) | undefined) | undefined;

  constructor(cluster: SimCluster, time: VirtualTime) {
    const clock = new JumpingClock(time.clock);
    this.clock = clock;
    this.detector = new IdleDetector(cluster, time);
    this.#time = time;
    this.#sleepers = new Sleepers({ now: () => clock.now(), callAt: (at, wake) => clock.callLastAt(at, wake) });
    this.#jumps = new IdleJumps({
      cluster,
      time,
      clock,
      detector: this.detector,
      isWaiting: () => this.#counts.wait + this.#counts.skip > 0,
      mayJump: () => !this.#mayConditionEnd() && this.isAdvancing && time.foregroundCount === 1,
    });
  }

  /** Whether a wait or a skip is advancing time. */
  get isAdvancing(): boolean {
    return this.#endDemand !== null;
  }

  get hasCallsInFlight(): boolean {
    return this.#time.foregroundCount > Number(this.isAdvancing);
  }

  get hasWaits(): boolean {
    return this.#counts.wait > 0;
  }

  /** Whether the test is in a wait that is not held. */
  get isTestWaiting(): boolean {
    return this.hasWaits && this.#counts.hold === 0;
  }

  async advance(durationMs: number): Promise<void> {
    await this.sleepUntil(this.clock.now() + durationMs);
  }

  /** Ends after the timers that are due at `atMs`, and after the real work that they start. */
  async sleepUntil(atMs: number, signal?: AbortSignal): Promise<void> {
    await this.#sleep("wait", atMs, signal);
    for (const onEnd of signal?.aborted === true ? [] : this.waitEndListeners) {
      onEnd();
    }
  }

  /** @param skipping ends it early, as does the end of a wait */
  async skipUntil(atMs: number, skipping: AbortController): Promise<void> {
    this.#skipping = skipping;
    this.#endSuspensions(Number.POSITIVE_INFINITY);
    await this.#sleep("skip", atMs, skipping.signal);
  }

  /** @returns whether `isDone` became true within `withinMs` */
  async until(isDone: () => boolean, withinMs: number): Promise<boolean> {
    const done = new AbortController();
    const simulated = this.#time.clock;
    const check = (): void => (isDone() ? done.abort() : undefined);
    let cancelPoll = (): void => {};
    const poll = (): void => {
      check();
      cancelPoll = simulated.callAt(addMs(simulated.now(), LOOK_INTERVAL_MS), poll);
    };
    poll();
    this.#checks.add(check);
    await this.#sleep("wait", this.clock.now() + withinMs, done.signal);
    this.#checks.delete(check);
    cancelPoll();
    return isDone();
  }

  /**
   * Stops the test's waits for real work that may itself need the cluster. So calls and skips still advance time.
   * If they reach the end of a wait, that ends although the work has not.
   * @returns a function that ends the hold, to be called once
   */
  holdWaits(): () => void {
    this.#count("hold", 1);
    return () => this.#count("hold", -1);
  }

  /** Time stands still until a skip, or a call of a period after `lastPeriod`. @returns a function that ends that earlier */
  suspendCalls(lastPeriod: number): () => void {
    const { promise, resolve } = Promise.withResolvers<void>();
    const end = (): void => {
      this.#suspensions.delete(end);
      resolve();
    };
    this.#suspensions.set(end, lastPeriod);
    this.#time.suspendDuring(promise);
    return end;
  }

  /** @param onCall runs in the async context of each KV call, and may return a function to call at its end */
  observeCalls(onCall: () => (() => void) | undefined): void {
    this.#onCall = onCall;
  }

  /** Reports a new client's operations to the detector, and converts the ages that they carry. */
  createInterceptor(): SimClientOptions["intercept"] {
    return async (operation, submit) => {
      const { period } = this.causes;
      this.#endSuspensions(period);
      const ends = [this.detector.operationStarted(operation), this.#onCall?.()];
      const submitted = submit(this.#withReportedBound(operation));
      try {
        return this.#withTrueAge(await submitted);
      } finally {
        this.causes.resume(period);
        for (const end of ends) {
          end?.();
        }
      }
    };
  }

  #endSuspensions(period: number): void {
    for (const [end, lastPeriod] of this.#suspensions) {
      if (lastPeriod < period) {
        end();
      }
    }
  }

  #sleep(kind: "wait" | "skip", atMs: number, signal: AbortSignal | undefined): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>();
    const wake = (): void => {
      if (kind === "wait") {
        // A skip would take the clock past the end of the wait.
        this.#skipping?.abort();
      }
      this.#count(kind, -1);
      this.detector.testContinued();
      this.#time.yieldToCaller();
      resolve();
    };
    this.#count(kind, 1);
    this.detector.testContinued();
    this.#jumps.start();
    this.#sleepers.add(atMs, signal, wake);
    return promise;
  }

  #count(kind: "wait" | "skip" | "hold", change: 1 | -1): void {
    this.#counts[kind] += change;
    this.#time.reachesDueEvents = this.#counts.hold === 0;
    if (this.isTestWaiting || this.#counts.skip > 0) {
      this.#endDemand ??= this.#time.begin("foreground");
    } else {
      this.#endDemand?.();
      this.#endDemand = null;
    }
  }

  /** A condition may have become true since it was last polled. One that reads the clock may become true at any instant. */
  #mayConditionEnd(): boolean {
    const { timeReads } = this.clock;
    const waits = this.#counts.wait;
    for (const check of this.#checks) {
      check();
    }
    return this.#counts.wait !== waits || this.clock.timeReads !== timeReads;
  }

  #withReportedBound(operation: Operation): Operation {
    if (operation.kind !== "read" || operation.consistency.level !== "bounded") {
      return operation;
    }
    const maxStalenessMs = this.clock.reportedBoundOf(operation.consistency.maxStalenessMs);
    return { ...operation, consistency: { ...operation.consistency, maxStalenessMs } };
  }

  #withTrueAge(outcome: Outcome): Outcome {
    if (outcome.kind !== "read") {
      return outcome;
    }
    const ageMs = this.clock.trueAgeOf(outcome.provenance.ageMs);
    return ageMs === outcome.provenance.ageMs ? outcome : { ...outcome, provenance: { ...outcome.provenance, ageMs } };
  }
}
