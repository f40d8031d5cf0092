// Tracks one worker as real work, from its start or a message until it is idle. Meanwhile its events are delivered one at a time
// as results of that work, so that a tool orders them like any other result.
//
// The worker's probe says when it is idle; without a probe, its CPU time does. Neither sees a sleep, a socket or a native addon,
// so a worker that has not answered every message gets some more time.
import { AsyncLocalStorage } from "node:async_hooks";
import process from "node:process";
import { nextIteration, realTime } from "@kvorum/runtime";
import { WORKER_ANSWER_MS_MAX, WORKER_WAIT_MS_MAX } from "../limits.ts";
import type { RealWork, RealWorkTracker } from "../real-work-tracker.ts";
import type { Pong } from "./probe.ts";

/** A worker without a probe is idle after this much real time without computing. Deno counts a thread's CPU time in steps of 10 ms. */
const WORKER_QUIET_MS = 50;
/** The share of a core that counts as computing. Timers and the garbage collector use less, and a busy machine grants more. */
const WORKER_BUSY_CPU_SHARE = 0.05;

/** The waits that were in vain, for all workers of one module. Repeating them would make every operation slow. */
export type FutileWaits = Set<"computation" | "answer" | "answer after a timer">;

export interface WatchedWorker {
  /** For messages, such as "a worker (hash.js)". */
  readonly name: string;
  readonly futileWaits: FutileWaits;
  /** Sends a ping to its probe, and returns the ping's number. Undefined without a probe. */
  readonly ping: (() => number) | undefined;
  /** Undefined if the runtime does not measure the thread. */
  readonly cpuUsage: (() => Promise<NodeJS.CpuUsage>) | undefined;
}

export class WorkerWatch {
  readonly #worker: WatchedWorker;
  readonly #events: (() => void)[] = [];
  #state: "starting" | "running" | "terminating" | "ended" = "running";
  /** Defined while the worker is tracked. */
  #wait: { readonly tracker: RealWorkTracker } | undefined;
  /** For each message without an answer, a function that tells its sender's tracker that the wait for it has ended. */
  #unanswered: (() => void)[] = [];
  #pong: Pong = { ping: 0, hasClosed: false, mayContinue: true };
  /** Counts what may have changed the worker's state. */
  #changes = 0;
  #giveUpAtMs = 0;
  /** Since the application last gave it something to do. */
  #work: RealWork;
  readonly #sleepers = new Set<() => void>();

  constructor(worker: WatchedWorker) {
    this.#worker = worker;
    this.#work = createWork(worker);
  }

  onStart(tracker: RealWorkTracker): void {
    // A probe knows when the worker has loaded. Without one, the start may be a request, whose input is `workerData`.
    this.#state = this.#worker.ping === undefined ? "starting" : "running";
    this.#track(tracker);
  }

  onPost(tracker: RealWorkTracker): void {
    if (this.#state !== "ended") {
      this.#unanswered.push(AsyncLocalStorage.bind(() => tracker.noteUntracked?.(this.#worker.name)));
      this.#track(tracker);
    }
  }

  /** For a worker that confirms its termination with an event. */
  onTerminate(tracker: RealWorkTracker): void {
    if (this.#state !== "ended") {
      this.#state = "terminating";
      this.#track(tracker);
    }
  }

  /** For a worker that ends at once. @param pending what becomes of the events that have not been delivered */
  onEnd(pending: "deliver" | "discard"): void {
    this.#state = "ended";
    this.#wake();
    if (pending === "discard") {
      this.#events.length = 0;
    }
    this.#deliverAll();
  }

  onPong(pong: Pong): void {
    this.#pong = pong;
    this.#wake();
  }

  onEvent(kind: "message" | "exit" | "other", deliver: () => void): void {
    if (kind === "exit") {
      this.#state = "ended";
    } else if (kind === "message") {
      this.#state = this.#state === "starting" ? "running" : this.#state;
      this.#unanswered.shift();
    }
    if (this.#wait === undefined) {
      deliver();
    } else {
      this.#events.push(AsyncLocalStorage.bind(deliver));
      this.#onChange();
    }
  }

  #track(tracker: RealWorkTracker): void {
    this.#giveUpAtMs = realTime.nowMs() + WORKER_WAIT_MS_MAX;
    this.#work = createWork(this.#worker);
    this.#onChange();
    // Another tracker takes over, since the earlier one may belong to a run that has ended.
    if (this.#wait?.tracker !== tracker) {
      this.#wait = { tracker };
      this.#trackNext(this.#wait);
    }
  }

  #trackNext(wait: { readonly tracker: RealWorkTracker }): void {
    const { tracker } = wait;
    const next = tracker.outside(() => this.#untilEventOrIdle(wait));
    void tracker.track(this.#work, next).then((changes) => {
      if (this.#wait !== wait) {
        return;
      }
      if ((this.#events.length === 0 && changes === this.#changes) || this.#worker.futileWaits.has("computation")) {
        this.#wait = undefined;
        this.#deliverAll();
        return this.#reportUnanswered();
      }
      // This continues the same work, and is not a new call of the application.
      tracker.outside(() => this.#trackNext(wait));
      this.#events.shift()?.();
    });
  }

  /** @returns the count of changes for which that was true */
  async #untilEventOrIdle(wait: object): Promise<number> {
    const { futileWaits } = this.#worker;
    for (;;) {
      // The application first finishes its tick, in which it may post more messages or terminate the worker.
      await nextIteration();
      const changes = this.#changes;
      const isOver = (): boolean => this.#wait !== wait || this.#state === "ended" || this.#events.length > 0;
      if (realTime.nowMs() >= this.#giveUpAtMs && this.#state !== "ended") {
        futileWaits.add("computation");
      }
      if (isOver() || futileWaits.has("computation")) {
        return changes;
      }
      const isOutdated = (): boolean => isOver() || changes !== this.#changes;
      if (await this.#isIdle(isOutdated)) {
        return changes;
      }
    }
  }

  async #isIdle(isOutdated: () => boolean): Promise<boolean> {
    const { ping, futileWaits } = this.#worker;
    // A terminating worker gets no ping: it is busy until it has ended.
    const isTerminating = this.#state === "terminating";
    const sent = isTerminating ? undefined : ping?.();
    if (isTerminating || sent !== undefined) {
      const hasAnswered = (): boolean => this.#pong.hasClosed || (sent !== undefined && this.#pong.ping >= sent);
      await this.#sleep(this.#giveUpAtMs - realTime.nowMs(), () => isOutdated() || hasAnswered());
      if (isOutdated() || !hasAnswered()) {
        return false;
      }
    }
    if (this.#pong.hasClosed) {
      this.#state = "ended";
      return true;
    }
    const answer = this.#pong.mayContinue ? "answer after a timer" : "answer";
    if ((this.#state === "starting" || this.#unanswered.length > 0) && !futileWaits.has(answer)) {
      const isQuiet = await this.#staysQuiet(WORKER_ANSWER_MS_MAX, isOutdated);
      if (isQuiet && this.#unanswered.length > 0) {
        futileWaits.add(answer);
      }
      this.#state = isQuiet && this.#state === "starting" ? "running" : this.#state;
      return isQuiet;
    }
    return sent !== undefined || (await this.#staysQuiet(WORKER_QUIET_MS, isOutdated));
  }

  async #staysQuiet(durationMs: number, isOutdated: () => boolean): Promise<boolean> {
    const beforeMs = await this.#cpuMs();
    await this.#sleep(durationMs, isOutdated);
    const isQuiet = !isOutdated() && (await this.#cpuMs()) - beforeMs < durationMs * WORKER_BUSY_CPU_SHARE;
    return isQuiet && !isOutdated();
  }

  /** Counts only without a probe. The process's time may stand in for the worker's, since this thread mostly waits. */
  async #cpuMs(): Promise<number> {
    if (this.#worker.ping !== undefined) {
      return 0;
    }
    // A worker that is not running rejects.
    const { user, system } = await (this.#worker.cpuUsage?.().catch(() => ({ user: 0, system: 0 })) ??
      process.cpuUsage());
    return (user + system) / 1_000;
  }

  #deliverAll(): void {
    while (this.#events.length > 0) {
      this.#events.shift()?.();
    }
  }

  /** The clock continues, although the worker may still answer. */
  #reportUnanswered(): void {
    const mayAnswer =
      this.#state !== "ended" && (this.#pong.mayContinue || this.#worker.futileWaits.has("computation"));
    for (const report of this.#unanswered.splice(0)) {
      if (mayAnswer) {
        report();
      }
    }
  }

  async #sleep(durationMs: number, isOver: () => boolean): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>();
    const check = (): void => void (isOver() && resolve());
    const timer = realTime.setTimeout(resolve, Math.max(0, durationMs));
    this.#sleepers.add(check);
    check();
    await promise;
    this.#sleepers.delete(check);
    realTime.clearTimeout(timer);
  }

  #onChange(): void {
    this.#changes++;
    this.#wake();
  }

  #wake(): void {
    for (const check of this.#sleepers) {
      check();
    }
  }
}

/** A tracker measures how long a worker is busy per object, so each start, message and termination gets a new one. */
function createWork({ name }: WatchedWorker): RealWork {
  return { name, kind: "local", mayBeEndless: true };
}
