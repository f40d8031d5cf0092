// Decides when one fetch holds a test's clock. The global `fetch` may be a mock, which may do real work or use the cluster's clock.
// So a fetch holds the clock except while it waits for a timer, a KV call or another fetch that it has started itself.
import { AsyncLocalStorage } from "node:async_hooks";
import { readBodyAhead, type Timer } from "@kvorum/host";
import { realTime } from "@kvorum/runtime";
import { TIMER_SKIP_AFTER_MS } from "./limits.ts";

/** What earlier calls of one function have shown. */
export interface History {
  hasLastStalled: boolean;
  suspendsCalls: boolean;
}

const CURRENT_FETCH = new AsyncLocalStorage<TrackedFetch>();

/** The fetch, in practice a mock, that the calling code is part of. */
export function findCurrentFetch(): TrackedFetch | undefined {
  return CURRENT_FETCH.getStore();
}

export class TrackedFetch {
  readonly #history: History;
  readonly #caller: TrackedFetch | undefined;
  readonly #startHold: () => () => void;
  /** Settles the fetch without the rest of its body. */
  readonly #bodyReleased = Promise.withResolvers<void>();
  readonly #timers = new Set<Timer>();
  /** Its KV calls and fetches in flight. */
  #calls = 0;
  #phase: "request" | "body" | "ended" = "request";
  #mayHold = true;
  #endHold: (() => void) | undefined;
  /** Runs while it has a timer that may be the timeout of real work. */
  #quietTimer: NodeJS.Timeout | undefined;
  #hasBeenQuiet = false;

  constructor(history: History, caller: TrackedFetch | undefined, startHold: () => () => void) {
    this.#history = history;
    this.#caller = caller;
    this.#startHold = startHold;
  }

  async receive(send: () => unknown): Promise<unknown> {
    this.#update();
    try {
      const response = await CURRENT_FETCH.run(this, send);
      this.#phase = "body";
      this.#update();
      await CURRENT_FETCH.run(this, () => readBodyAhead(response, this.#bodyReleased.promise));
      return response;
    } finally {
      this.#history.hasLastStalled &&= !this.#mayHold;
      this.#phase = "ended";
    }
  }

  /** @returns a function to call when the KV call or the fetch has ended */
  callStarted(): () => void {
    this.#calls += 1;
    this.#update();
    return () => {
      this.#calls -= 1;
      this.#update();
    };
  }

  /** @returns a function to call when the timer has fired or was cleared */
  timerStarted(timer: Timer): () => void {
    this.#timers.add(timer);
    // Its owner may yet call unref().
    void Promise.resolve().then(() => this.#update());
    return () => {
      this.#timers.delete(timer);
      // A sleep may be followed by a request with a timeout.
      this.#hasBeenQuiet &&= this.#phase !== "request";
      this.#update();
    };
  }

  /** A mock that waits for this fetch would otherwise stall in turn. */
  giveUp(): void {
    this.stopHolding();
    this.#caller?.giveUp();
  }

  stopHolding(): void {
    this.#mayHold = false;
    this.#bodyReleased.resolve();
    realTime.clearTimeout(this.#quietTimer);
    this.#setHolding(false);
  }

  #update(): void {
    if (!this.#mayHold || this.#phase === "ended") {
      return;
    }
    const needsClock = this.#isSleeping() || this.#calls > 0;
    this.#setHolding(!needsClock);
    // The application gets a mock's stream as its timers produce it.
    if (needsClock && this.#phase === "body") {
      this.#bodyReleased.resolve();
    }
  }

  /** A timer may also be the timeout of a request that is not tracked. Like a skip, this first gives that some real time. */
  #isSleeping(): boolean {
    if (![...this.#timers].some((timer) => timer.hasRef())) {
      realTime.clearTimeout(this.#quietTimer);
      this.#quietTimer = undefined;
      return false;
    }
    if (this.#hasBeenQuiet) {
      return true;
    }
    this.#quietTimer ??= realTime.setTimeout(() => {
      this.#quietTimer = undefined;
      this.#hasBeenQuiet = true;
      this.#update();
    }, TIMER_SKIP_AFTER_MS);
    return false;
  }

  #setHolding(holds: boolean): void {
    if (holds) {
      this.#endHold ??= this.#startHold();
    } else {
      this.#endHold?.();
      this.#endHold = undefined;
    }
  }
}
