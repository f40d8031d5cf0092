// Tells the code that was running when a `fetch` began from the code that the fetch has caused: the handler of a server in this process.
// The first must wait for the response, and the second needs its timers to produce one.
//
// Each hold for a fetch begins a new period. Code that a timer, a call or tracked work resumes keeps the period in which that was started. Any
// other code was resumed by the outside world, such as a request, and belongs to the latest period. An async context cannot tell them
// apart: a handler inherits that of the code that started its server.
import { reactions } from "@kvorum/sim-cluster/internals";

export class Causes {
  #latestPeriod = 0;
  #fetches = 0;
  /** Of the code that runs in this tick; undefined if the outside world resumed it. */
  #resumedPeriod: number | undefined;

  /** Of the calling code. */
  get period(): number {
    return this.#resumedPeriod ?? this.#latestPeriod;
  }

  /** The calling code stays in its period until the end of this tick. @returns the period that has ended */
  fetchStarted(): number {
    this.#fetches += 1;
    this.resume(this.period);
    return this.#latestPeriod++;
  }

  fetchEnded(): void {
    this.#fetches -= 1;
  }

  /** The rest of this tick continues what was started in `period`. If it continues several things, the latest counts. */
  resume(period: number): void {
    if (this.#fetches === 0) {
      return;
    }
    if (this.#resumedPeriod === undefined) {
      // From a promise reaction, so that the tick's other reactions come first.
      void Promise.resolve()
        .then(reactions)
        .then(() => {
          this.#resumedPeriod = undefined;
        });
    }
    this.#resumedPeriod = Math.max(period, this.#resumedPeriod ?? period);
  }
}
