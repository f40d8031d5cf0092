// Waits until the application has reacted to a step, including its real asynchronous work.
//
// Known work (computation, files, fetch, world.step) is tracked, and completes in the order in which it began. Other work, such as a socket or
// a child process, looks like an actor that is blocked on another one. It is recognised when the actor continues without any step having
// caused that. The position is remembered, the run is repeated, and from then on the scheduler waits there.
// An HTTP request does such work at most positions, so in a replay the scheduler waits unless it has learned not to.
import { FETCH_WAIT_MS_MAX } from "@kvorum/host";
import { realTime } from "@kvorum/runtime";
import { LATE_WAIT_MS_MIN } from "../limits.ts";
import type { Actor } from "./actor.ts";

/** Real time without progress after which a run is stuck, while a known deadlock is shrunk. */
const STUCK_AGAIN_AFTER_MS = 20;
/** Steps per iteration of the real event loop. A run leaves half a batch unused on average. */
const IMMEDIATES_PER_BATCH = 8;

/** What the runs of one search have learned about real waits. */
export interface RealWaits {
  readonly stuckAfterMs: number;
  /** By actor position. False: waiting there timed out once. */
  readonly positions: Map<string, boolean>;
  hasDeadlocked: boolean;
  /** A `fetch` got no response in time. Later ones count as unknown work, since every run would wait again. */
  hasFetchStalled?: boolean;
  /** How long an actor that has responded may do real work before its next call. Absent: only where it was seen to. */
  readonly lateWaitMs?: number | undefined;
  /** The longest such work that was seen. Absent: there was none. */
  longestLateWorkMs?: number;
}

interface TrackedWork {
  isDone: boolean;
  readonly deliver: () => void;
  /** Of a `fetch`. */
  readonly release: (() => void) | undefined;
}

const RESOLVED = Promise.resolve();

export class EventLoop {
  /** The run depended on real timing, and must be repeated. */
  hasLearned = false;
  readonly #waits: RealWaits;
  readonly #isWaitExpected: (actor: Actor) => boolean;
  readonly #hasTimer: (actor: Actor) => boolean;
  readonly #tracked: TrackedWork[] = [];
  /** True while the promise reactions to a step are running. */
  #isReacting = true;
  #wake: (() => void) | undefined;
  readonly #endReaction = (): void => {
    this.#isReacting = false;
    this.#idleSinceMs = realTime.nowMs();
  };
  #idleSinceMs = 0;

  readonly #requestEndOfReaction = (): void => realTime.nextTick?.(this.#endReaction);

  #queuedImmediates = 0;
  #resume: (() => void) | undefined;

  /** The runtime drains microtasks and ticks between two immediates, so a batch of them serves several steps without polling for I/O. */
  readonly #awaitImmediate = (resume: () => void): void => {
    this.#resume = resume;
    if (this.#queuedImmediates === 0) {
      for (; this.#queuedImmediates < IMMEDIATES_PER_BATCH; this.#queuedImmediates++) {
        realTime.setImmediate(this.#onImmediate);
      }
    }
  };

  readonly #onImmediate = (): void => {
    this.#queuedImmediates--;
    this.#resume?.();
    this.#resume = undefined;
  };

  /** @param isWaitExpected whether an actor without a task, at an unknown position, is doing real work */
  constructor(waits: RealWaits, isWaitExpected: (actor: Actor) => boolean, hasTimer: (actor: Actor) => boolean) {
    this.#hasTimer = hasTimer;
    this.#isWaitExpected = isWaitExpected;
    this.#waits = waits;
  }

  /** Call when an actor does something that the scheduler can see. */
  onProgress(actor: Actor, event: string): void {
    const wasReacting = this.#isReacting;
    const isUncaused = !wasReacting && actor.pending === 0 && actor.role !== "module" && actor.role !== "atomic";
    if (isUncaused && !this.#waits.positions.has(actor.waitPosition) && !this.#isWaitExpected(actor)) {
      this.#waits.positions.set(actor.waitPosition, true);
      this.hasLearned = true;
    }
    if (isUncaused && actor.hasResponded && event !== "finish") {
      this.#waits.longestLateWorkMs = Math.max(
        this.#waits.longestLateWorkMs ?? 0,
        realTime.nowMs() - this.#idleSinceMs,
      );
      actor.deferral ??= this.#waits.lateWaitMs === undefined ? undefined : "paused";
    }
    if (isUncaused) {
      this.#beginReaction();
    }
    // A server in this process may be handling a `fetch`, and then needs the scheduler.
    for (const work of wasReacting ? [] : this.#tracked) {
      work.isDone ||= work.release !== undefined;
    }
    actor.record(event);
    this.#wake?.();
  }

  /** Call when an actor continues after the end of its run. A busy machine has made a wait too short, so later runs wait again. */
  onMissed(actor: Actor): void {
    if (actor.status === "finished" && this.#waits.positions.get(actor.waitPosition) === false) {
      this.#waits.positions.set(actor.waitPosition, true);
    }
  }

  wake(): void {
    this.#wake?.();
  }

  /** @param release of a `fetch`: called when the scheduler no longer waits for it */
  track<T>(work: Promise<T>, release?: () => void): Promise<T> {
    return new Promise((resolve) => {
      const isDone = release !== undefined && this.#waits.hasFetchStalled === true;
      const entry: TrackedWork = { isDone, release, deliver: () => resolve(work) };
      const onDone = (): void => {
        entry.isDone = true;
        this.#wake?.();
      };
      work.then(onDone, onDone);
      this.#tracked.push(entry);
    });
  }

  /** Resolves when every actor waits for the scheduler or for another actor; with false if tracked work timed out. */
  async settle(actors: readonly Actor[]): Promise<boolean> {
    const { positions, stuckAfterMs } = this.#waits;
    for (;;) {
      this.#beginReaction();
      await new Promise<void>(this.#awaitImmediate);
      this.#isReacting = true; // the next step follows at once
      const [work] = this.#tracked;
      if (work !== undefined) {
        const isFetch = work.release !== undefined;
        const isDone = await this.#waitUntil(() => work.isDone, isFetch ? FETCH_WAIT_MS_MAX : stuckAfterMs);
        this.#tracked.shift();
        if (!isDone && !isFetch) {
          return false;
        }
        this.#waits.hasFetchStalled ||= !isDone;
        work.release?.();
        work.deliver();
        continue;
      }
      const busy = actors.find((actor) => this.#isInRealWait(actor));
      if (busy === undefined) {
        return true;
      }
      const { position, waitPosition, isLive } = busy;
      const mayBeIdle = !isLive || (busy.hasResponded && this.#hasTimer(busy));
      const timeoutMs = mayBeIdle ? (this.#waits.lateWaitMs ?? LATE_WAIT_MS_MIN) : stuckAfterMs;
      if (!(await this.#waitUntil(() => busy.position !== position, timeoutMs))) {
        positions.set(waitPosition, false);
        this.hasLearned ||= !mayBeIdle;
      }
    }
  }

  /** For when no task is left: whether an actor continues all the same. */
  async waitForProgress(): Promise<boolean> {
    const { hasDeadlocked, positions, stuckAfterMs } = this.#waits;
    let wakeUps = 0;
    const timeoutMs = hasDeadlocked && positions.size === 0 ? STUCK_AGAIN_AFTER_MS : stuckAfterMs;
    const hasProgressed = await this.#waitUntil(() => wakeUps++ > 0, timeoutMs);
    this.#waits.hasDeadlocked ||= !hasProgressed;
    return hasProgressed;
  }

  #isInRealWait(actor: Actor): boolean {
    if ((actor.status !== "running" && !actor.hasResponded) || actor.pending > 0) {
      return false;
    }
    const { positions } = this.#waits;
    const known = positions.size === 0 ? undefined : positions.get(actor.waitPosition);
    return known ?? ((actor.role === "actor" || actor.role === "handler") && this.#isWaitExpected(actor));
  }

  /** A tick that a microtask requests runs once the microtask queue is empty, and before any I/O callback. */
  #beginReaction(): void {
    this.#isReacting = true;
    void RESOLVED.then(this.#requestEndOfReaction);
  }

  async #waitUntil(isDone: () => boolean, timeoutMs: number): Promise<boolean> {
    if (isDone()) {
      return true;
    }
    this.#isReacting = false;
    const { promise, resolve } = Promise.withResolvers<boolean>();
    // After a pause of the process, completed I/O is delivered before the timeout counts.
    const onTimeout = (): unknown => realTime.setImmediate(() => resolve(false));
    const timer = Number.isFinite(timeoutMs) ? realTime.setTimeout(onTimeout, timeoutMs) : undefined;
    this.#wake = () => isDone() && resolve(true);
    const result = await promise;
    if (timer !== undefined) {
      realTime.clearTimeout(timer);
    }
    this.#wake = undefined;
    return result;
  }
}
