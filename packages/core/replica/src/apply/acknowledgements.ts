// Holds back commit results while the leader lacks the region lease. An applied commit may still be lost to a later
// epoch, so a region that may have been replaced must not acknowledge it.
import type { AppliedCommands } from "../requests/command-queue.ts";

/** Applied entries with unacknowledged commits, in log order. Each is relevant only until its requests' deadlines. */
export class Acknowledgements {
  #held: AppliedCommands[] = [];

  add(applied: AppliedCommands): void {
    this.#held.push(applied);
  }

  /** Called when the epoch ends: its applied commits are answered elsewhere. */
  drop(): void {
    this.#held = [];
  }

  /** Removes and returns all held entries, in log order; none while the region may not serve. */
  take(mayServe: boolean): readonly AppliedCommands[] {
    if (!mayServe || this.#held.length === 0) {
      return [];
    }
    const taken = this.#held;
    this.#held = [];
    return taken;
  }
}
