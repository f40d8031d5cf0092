// The work that no code of the test awaits, such as the KV call of an interval's last tick. If a close failed it, that would be an
// unhandled rejection. So a close lets it finish. What cannot finish is rejected, and that rejection is not reported as unhandled.
//
// Work is in the background if it begins during a wait, or continues a timer or other background work. Its origin identifies that chain.
// A test may sleep on a timer too, so the chain that closes the cluster is the test's own.
import { KvorumError } from "@kvorum/base";
import type { Outcome } from "@kvorum/kv";
import { BadResource } from "@kvorum/sdk";
import { reactions } from "../simulated/virtual-time.ts";
import { expectRefusedCalls, expectRejection } from "./expected-rejections.ts";

/** Undefined for the test's code. */
export type Origin = object | undefined;

interface Work {
  readonly origin: Origin;
  readonly isFetch: boolean;
}

/** In real time. */
interface Sleep {
  readonly endMs: number;
  readonly isOver: () => boolean;
}

export class BackgroundWork {
  readonly #isWaiting: () => boolean;
  readonly #inFlight = new Set<Work>();
  readonly #sleeps: Sleep[] = [];
  /** Of the code that runs in this tick. */
  #origin: Origin;
  /** Defined once the cluster closes. */
  #closer: { readonly origin: Origin } | undefined;

  constructor(isWaiting: () => boolean) {
    this.#isWaiting = isWaiting;
  }

  /** Of the calling code. */
  get origin(): Origin {
    return this.#origin;
  }

  /** Whether the calling code is background work that continues although the cluster closes. */
  get isCallerInterrupted(): boolean {
    return this.#isInterrupted(this.#origin);
  }

  /** The rest of this tick continues that chain. */
  resume(origin: Origin): void {
    this.#origin = origin;
    if (origin !== undefined) {
      // From a promise reaction, so that the tick's other reactions come first.
      void Promise.resolve()
        .then(reactions)
        .then(() => {
          this.#origin = this.#origin === origin ? undefined : this.#origin;
        });
    }
  }

  /** During a wait, the work that a timer starts gets an origin anyway, and a month of timers must stay cheap. */
  timerFired(): void {
    if (!this.#isWaiting()) {
      this.resume({});
    }
  }

  trackCall(result: Promise<Outcome>): Promise<Outcome> {
    return this.#track(result, false, (outcome) => {
      // The SDK would create the same error, but not tell which object that is.
      if (outcome.kind === "failed" && outcome.code !== "invalid_argument") {
        const error = outcome.code === "closed" ? new BadResource() : new KvorumError(outcome.code, outcome.message);
        expectRejection(error);
        throw error;
      }
    });
  }

  trackFetch<T>(result: Promise<T>): Promise<T> {
    return this.#track(result, true);
  }

  /** Such as a file operation. */
  trackLocal<T>(result: Promise<T>): Promise<T> {
    return this.#track(result, false);
  }

  /** One that begins during the close. */
  trackSleep(sleep: Sleep): void {
    this.#sleeps.push(sleep);
  }

  /** When the last of those ends; -Infinity if none is pending. */
  get sleepsEndMs(): number {
    return this.#sleeps.reduce((lastMs, it) => (it.isOver() ? lastMs : Math.max(lastMs, it.endMs)), -Infinity);
  }

  startClosing(): void {
    this.#closer = { origin: this.#origin };
  }

  /** @param isHeld without a hold, a fetch in flight sleeps on a canceled timer or has stalled */
  canContinue(isHeld: boolean): boolean {
    return [...this.#inFlight].some(({ origin, isFetch }) => this.#isInterrupted(origin) && (isHeld || !isFetch));
  }

  #isInterrupted(origin: Origin): boolean {
    return origin !== undefined && this.#closer !== undefined && origin !== this.#closer.origin;
  }

  /** @param throwIfFailed for a result that reports its failure as a value */
  async #track<T>(result: Promise<T>, isFetch: boolean, throwIfFailed?: (value: T) => void): Promise<T> {
    const work = { origin: this.#origin ?? (this.#isWaiting() ? {} : undefined), isFetch };
    if (work.origin !== undefined) {
      this.#inFlight.add(work);
    }
    await Promise.allSettled([result]);
    this.#inFlight.delete(work);
    this.resume(work.origin);
    if (!this.#isInterrupted(work.origin)) {
      return await result;
    }
    expectRefusedCalls();
    const value = await result;
    throwIfFailed?.(value);
    return value;
  }
}
