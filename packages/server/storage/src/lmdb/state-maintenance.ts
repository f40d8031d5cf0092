// Schedules the background work of a state: the scrub, and a rewrite when the file has much free space or no checksums.
import { isOutOfSpace, type StateUsage } from "@kvorum/replica";
import { realTime } from "@kvorum/runtime";
import type { DirectoryCapacity } from "../disk/directory-capacity.ts";
import { REWRITE_FREE_BYTES_MIN } from "../limits.ts";
import { PacedScrub, type ReadRows } from "./scrub.ts";

/** Interval of the background scrub's steps and of the check for free pages, in ms. The scrub covers about 1 GB an hour. */
const MAINTENANCE_INTERVAL_MS = 1_000;
/** Intervals between two passes of the scrub: ten minutes, so that a small state is not read all the time. */
const SCRUB_PAUSE_STEPS = 600;
/** Intervals to wait before retrying a rewrite that failed for lack of space. */
const REWRITE_RETRY_STEPS = 10;

export interface StateMaintenanceOptions {
  readonly capacity: Pick<DirectoryCapacity, "isFull" | "marginBytes">;
  readonly readRows: ReadRows;
  readonly measure: () => StateUsage;
  readonly hasChecksums: () => boolean;
  /** A checkpoint, an install or a snapshot is in flight. */
  readonly isBusy: () => boolean;
  readonly rewrite: () => Promise<void>;
  /** Called with the error that stopped maintenance. */
  readonly onError: (error: unknown) => void;
}

export class StateMaintenance {
  readonly #options: StateMaintenanceOptions;
  readonly #scrub: PacedScrub;
  readonly #timer: NodeJS.Timeout;
  #freeBytesBefore = Number.POSITIVE_INFINITY;
  #retryStepsLeft = 0;
  #lastRewrite: Promise<unknown> = Promise.resolve();

  constructor(options: StateMaintenanceOptions) {
    this.#options = options;
    this.#scrub = new PacedScrub(options.readRows, SCRUB_PAUSE_STEPS);
    this.#timer = realTime.setInterval(() => void this.step(), MAINTENANCE_INTERVAL_MS).unref();
  }

  stop(): void {
    realTime.clearInterval(this.#timer);
  }

  /** Resolves when no rewrite is in flight, whichever step started it. Never rejects. */
  async step(): Promise<void> {
    try {
      this.#scrub.step();
      if (this.#isRewriteDue()) {
        const rewrite = this.#options.rewrite();
        this.#lastRewrite = Promise.allSettled([rewrite]);
        await rewrite;
      }
      await this.#lastRewrite;
    } catch (error) {
      if (isOutOfSpace(error)) {
        this.#retryStepsLeft = REWRITE_RETRY_STEPS;
      } else {
        this.stop();
        this.#options.onError(error);
      }
    }
  }

  #isRewriteDue(): boolean {
    const { capacity, measure, hasChecksums, isBusy } = this.#options;
    const { sizeBytes, inUseBytes } = measure();
    const freeBytes = sizeBytes - inUseBytes;
    // While a large delete continues, a later rewrite has less to copy.
    const isGrowing = freeBytes > this.#freeBytesBefore;
    this.#freeBytesBefore = freeBytes;
    this.#retryStepsLeft = Math.max(0, this.#retryStepsLeft - 1);
    const freeBytesMin = capacity.isFull ? capacity.marginBytes / 2 : Math.max(inUseBytes, REWRITE_FREE_BYTES_MIN);
    return !isBusy() && this.#retryStepsLeft === 0 && (!hasChecksums() || (freeBytes >= freeBytesMin && !isGrowing));
  }
}
