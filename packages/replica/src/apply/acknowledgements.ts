// Holds back commit results while the leader lacks the region lease. An applied commit may still be lost to a later
// epoch, so a region that may have been replaced must not acknowledge it.
import type { AppliedCommands } from "../requests/command-queue.ts";

/** Applied entries in log order whose commits have not been answered. Their requests' deadlines bound how long one matters. */
export class Acknowledgements {
  #held: AppliedCommands[] = [];

  add(applied: AppliedCommands): void {
    this.#held.push(applied);
  }

  /** The epoch ended: its applied commits are answered elsewhere. */
  drop(): void {
    this.#held = [];
  }

  /** Everything held, in log order; empty while the region may not serve. */
  take(mayServe: boolean): readonly AppliedCommands[] {
    if (!mayServe || this.#held.length === 0) {
      return [];
    }
    const taken = this.#held;
    this.#held = [];
    return taken;
  }
}
