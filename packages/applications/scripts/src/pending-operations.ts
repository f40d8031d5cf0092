// The reads and writes that a script has in flight. Code that it did not await, such as an assertion, may depend on them.
import { failedOutcome, type Outcome } from "@kvorum/kv";
import type { KvObserver } from "@kvorum/sdk";

export class PendingOperations {
  readonly #outcomes = new Set<Promise<unknown>>();
  readonly #abandoned = Promise.withResolvers<void>();
  #isClosed = false;
  #hasCutOff = false;
  #handlersRunning = 0;
  #hasHandled = false;
  readonly #isExempt: () => boolean;

  /** @param isExempt whether the calling code may still send after `close` */
  constructor(isExempt = (): boolean => false) {
    this.#isExempt = isExempt;
  }

  /** Whether a queue handler has been running since the previous call. */
  takeHandlerActivity(): boolean {
    const wasActive = this.#hasHandled || this.#handlersRunning > 0;
    this.#hasHandled = false;
    return wasActive;
  }

  /** Whether the script started an operation after `close`. */
  get hasCutOff(): boolean {
    return this.#hasCutOff;
  }

  /** Wraps the observer of a client. The long polls of watches and queue listeners never end, and are left out. */
  recording(observer: KvObserver): KvObserver {
    return {
      ...observer,
      roundTrip: (operation, call, send) => {
        if (operation.kind === "queue" && operation.step.kind === "take") {
          return this.#take(() => observer.roundTrip(operation, call, send));
        }
        if ((operation.kind !== "read" && operation.kind !== "commit") || call.method === "watch") {
          return observer.roundTrip(operation, call, send);
        }
        if (this.#isRefused()) {
          this.#hasCutOff = true;
          return new Promise(() => {});
        }
        const outcome = observer.roundTrip(operation, call, send);
        const remove = (): boolean => this.#outcomes.delete(outcome);
        this.#outcomes.add(outcome);
        outcome.then(remove, remove);
        return outcome;
      },
      // A queue message that arrives after the end must not count as work that the script forgot to await.
      message: async (call, handle) => {
        if (this.#isRefused()) {
          return new Promise(() => {});
        }
        this.#handlersRunning += 1;
        try {
          return await (observer.message === undefined ? handle() : observer.message(call, handle));
        } finally {
          this.#handlersRunning -= 1;
          this.#hasHandled = true;
        }
      },
    };
  }

  #isRefused(): boolean {
    return this.#isClosed && !this.#isExempt();
  }

  /**
   * After `close`, a listener would hold messages without handling them, and keep them from an exempt one. It gets an error that it retries,
   * so that it can still be stopped. What its last poll has taken returns to the queue when the lease expires.
   */
  async #take(send: () => Promise<Outcome>): Promise<Outcome> {
    const outcome = this.#isRefused() ? undefined : await send();
    return outcome === undefined || this.#isRefused() ? failedOutcome("unreachable", "the load has ended") : outcome;
  }

  /**
   * Waits for the operations now in flight. Later ones are never sent and never end: an endless loop would keep the replicas from
   * converging, its last writes would count as lost, and an error would be blamed on the script.
   */
  async close(): Promise<void> {
    this.#isClosed = true;
    await this.settled();
  }

  /** Waits for the operations now in flight. */
  async settled(): Promise<void> {
    await Promise.race([Promise.allSettled(this.#outcomes), this.#abandoned.promise]);
  }

  /** For a stopped script, whose clients are closed: the run does not wait for its operations. */
  abandon(): void {
    this.#abandoned.resolve();
  }
}
