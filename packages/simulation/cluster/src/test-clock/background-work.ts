// The work that no code of the test awaits, such as the KV call of an interval's last tick. If a close failed it, that would be an
// unhandled rejection. So a close lets it finish, and what cannot finish never settles, like the sleep on a canceled timer.
//
// Work is in the background if it begins during a wait, or continues a timer or other background work. Its origin identifies that chain.
// A test may sleep on a timer too, so the chain that closes the cluster is the test's own.
import { reactions } from "../simulated/virtual-time.ts";

/** Undefined for the test's code. */
export type Origin = object | undefined;

interface Work {
  readonly origin: Origin;
  readonly isFetch: boolean;
}

export class BackgroundWork {
  readonly #isWaiting: () => boolean;
  readonly #inFlight = new Set<Work>();
  /** Of the code that runs in this tick. */
  #origin: Origin;
  #status: "open" | "closing" | "closed" = "open";
  #closer: Origin;

  constructor(isWaiting: () => boolean) {
    this.#isWaiting = isWaiting;
  }

  /** Of the calling code. */
  get origin(): Origin {
    return this.#origin;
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

  /** @param isHarmless whether the caller may get this result while the cluster closes */
  trackCall<T>(result: Promise<T>, isHarmless: (value: T) => boolean): Promise<T> {
    return this.#track(result, false, (settled) => settled.status === "fulfilled" && isHarmless(settled.value));
  }

  trackFetch<T>(result: Promise<T>): Promise<T> {
    return this.#track(result, true, ({ status }) => status === "fulfilled");
  }

  /** Such as a file operation. It always settles, since it may be the test runner's. */
  trackLocal<T>(result: Promise<T>): Promise<T> {
    return this.#track(result, false, undefined);
  }

  startClosing(): void {
    this.#status = "closing";
    this.#closer = this.#origin;
  }

  endClosing(): void {
    this.#status = "closed";
  }

  /** @param isHeld without a hold, a fetch in flight sleeps on a canceled timer or has stalled */
  canContinue(isHeld: boolean): boolean {
    return [...this.#inFlight].some(({ origin, isFetch }) => origin !== this.#closer && (isHeld || !isFetch));
  }

  async #track<T>(
    result: Promise<T>,
    isFetch: boolean,
    isHarmless: ((settled: PromiseSettledResult<T>) => boolean) | undefined,
  ): Promise<T> {
    const work = { origin: this.#origin ?? (this.#isWaiting() ? {} : undefined), isFetch };
    if (work.origin !== undefined) {
      this.#inFlight.add(work);
    }
    const [settled] = await Promise.allSettled([result]);
    const isInterrupted = this.#inFlight.delete(work) && this.#status !== "open" && work.origin !== this.#closer;
    if (isInterrupted && isHarmless !== undefined && (this.#status === "closed" || !isHarmless(settled))) {
      return await new Promise<never>(() => {});
    }
    this.resume(work.origin);
    return await result;
  }
}
