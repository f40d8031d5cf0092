// The reads and writes that a script has in flight. Code that it did not await, such as an assertion, may depend on them.
import type { KvObserver } from "@kvorum/sdk";

export class PendingOperations {
  readonly #outcomes = new Set<Promise<unknown>>();
  readonly #abandoned = Promise.withResolvers<void>();

  get count(): number {
    return this.#outcomes.size;
  }

  /** Wraps the observer of a client. The long polls of watches and queue listeners never end, and are left out. */
  recording(observer: KvObserver): KvObserver {
    return {
      ...observer,
      roundTrip: (operation, call, send) => {
        const outcome = observer.roundTrip(operation, call, send);
        if (operation.kind === "read" || operation.kind === "commit") {
          const remove = (): boolean => this.#outcomes.delete(outcome);
          this.#outcomes.add(outcome);
          outcome.then(remove, remove);
        }
        return outcome;
      },
    };
  }

  /** Waits for the operations now in flight, and not for later ones, which an endless loop would keep starting. */
  async settled(): Promise<void> {
    await Promise.race([Promise.allSettled(this.#outcomes), this.#abandoned.promise]);
  }

  /** For a stopped script: the run neither waits for its operations nor warns about them. */
  abandon(): void {
    this.#outcomes.clear();
    this.#abandoned.resolve();
  }
}
