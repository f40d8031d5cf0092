// Counts the calls whose latency includes a connection set-up, because their client had been idle.
import type { KvObserver } from "@kvorum/sdk";

export class Reconnections {
  readonly #byRegion = new Map<string, { calls: number; reconnected: number }>();

  /** The client regions that had such calls. */
  get regions(): readonly { readonly region: string; readonly calls: number; readonly reconnected: number }[] {
    return [...this.#byRegion].flatMap(([region, counts]) => (counts.reconnected > 0 ? [{ region, ...counts }] : []));
  }

  /** Wraps the observer of a client in `region`. */
  recording(region: string, observer: KvObserver): KvObserver {
    const counts = this.#byRegion.getOrInsertComputed(region, () => ({ calls: 0, reconnected: 0 }));
    return {
      ...observer,
      roundTrip: (operation, call, send) => {
        const outcome = observer.roundTrip(operation, call, send);
        const count = (): void => {
          counts.calls++;
          counts.reconnected += call.hasReconnected ? 1 : 0;
        };
        outcome.then(count, count);
        return outcome;
      },
    };
  }
}
