// Runs a task while it is needed, and for a grace period afterwards.
import { LINGER_MS } from "./limits.ts";

export class OnDemandTask {
  readonly #run: (signal: AbortSignal) => Promise<void>;
  /** Aborts the running task; null if none is running. */
  #running: AbortController | null = null;
  /** Resolves when all started runs have ended. */
  #ended: Promise<void> = Promise.resolve();
  #farewell: NodeJS.Timeout | undefined;

  /** @param run runs until its signal is aborted; never rejects */
  constructor(run: (signal: AbortSignal) => Promise<void>) {
    this.#run = run;
  }

  setWanted(isWanted: boolean): void {
    clearTimeout(this.#farewell);
    if (!isWanted) {
      this.#farewell = setTimeout(() => void this.end(), LINGER_MS);
    } else if (this.#running === null) {
      const running = new AbortController();
      this.#running = running;
      this.#ended = this.#ended.then(() => this.#run(running.signal));
    }
  }

  /** Resolves when the task has stopped. */
  async end(): Promise<void> {
    clearTimeout(this.#farewell);
    this.#running?.abort();
    this.#running = null;
    await this.#ended;
  }
}
