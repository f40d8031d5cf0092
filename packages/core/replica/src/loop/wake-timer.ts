// The replica's single timer: fires at the earliest instant requested since it last fired.
import type { InstantMs } from "@kvorum/base";
import type { CancelTimer, Clock } from "../ports/clock.ts";

export class WakeTimer {
  readonly #clock: Clock;
  readonly #onRing: () => void;
  #armed: { readonly atMs: InstantMs; readonly cancel: CancelTimer } | undefined;

  constructor(clock: Clock, onRing: () => void) {
    this.#clock = clock;
    this.#onRing = onRing;
  }

  /**
   * Fires by `atMs`. An earlier deadline is kept: a spurious iteration is harmless, and a new timer per iteration is
   * costly.
   */
  fireBy(atMs: InstantMs): void {
    if ((this.#armed?.atMs ?? Number.POSITIVE_INFINITY) <= atMs) {
      return;
    }
    this.cancel();
    const cancel = this.#clock.callAt(atMs, () => {
      this.#armed = undefined;
      this.#onRing();
    });
    this.#armed = { atMs, cancel };
  }

  cancel(): void {
    this.#armed?.cancel();
    this.#armed = undefined;
  }
}
