// Recurring work of the archiver: one run at a time, with exponential backoff after a failure.
import { KvorumError } from "@kvorum/base";
import type { ClusterClock } from "@kvorum/cluster";
import { ARCHIVE_RETRY_MS } from "../limits.ts";

interface TaskOptions {
  readonly clock: ClusterClock;
  readonly retryMsMax: number;
  /** Called once for a failure that repeats. */
  readonly onFailure: (message: string) => void;
}

export class Task {
  readonly #options: TaskOptions;
  #dueAtMs = 0;
  #failures = 0;
  /** Of the last run; empty if it succeeded. */
  failure = "";

  constructor(options: TaskOptions) {
    this.#options = options;
  }

  get isDue(): boolean {
    return this.#options.clock.nowMs() >= this.#dueAtMs;
  }

  /** Never rejects. @param pauseMs until the next run, if this one succeeds */
  async runIfDue(work: () => Promise<void>, pauseMs = 0): Promise<void> {
    if (!this.isDue) {
      return;
    }
    const { clock, retryMsMax, onFailure } = this.#options;
    this.#dueAtMs = Number.POSITIVE_INFINITY;
    try {
      await work();
      [this.failure, this.#failures, this.#dueAtMs] = ["", 0, clock.nowMs() + pauseMs];
    } catch (error) {
      const { message } = KvorumError.from(error);
      this.#dueAtMs = clock.nowMs() + Math.min(ARCHIVE_RETRY_MS * 2 ** this.#failures++, retryMsMax);
      if (message !== this.failure) {
        onFailure(message);
      }
      this.failure = message;
    }
  }
}
