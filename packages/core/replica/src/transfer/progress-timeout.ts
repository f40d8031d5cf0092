// How long a transfer may be silent before it counts as stalled. On a thin link one frame takes seconds, so the timeout follows
// the gaps that the transfer has shown.
import { PROGRESS_TIMEOUT_MS_MAX, PROGRESS_TIMEOUT_MS_MIN } from "../limits.ts";

/** The timeout in longest recent gaps: other transfers may begin to share the link. */
const GAPS = 3;
/** What each arrival leaves of a longer gap before it: the last frame of a message is short, and must not reset it. */
const DECAY = 0.9;

export class ProgressTimeout {
  #gapMs = 0;

  get durationMs(): number {
    return Math.min(Math.max(GAPS * this.#gapMs, PROGRESS_TIMEOUT_MS_MIN), PROGRESS_TIMEOUT_MS_MAX);
  }

  /** Records the time that a transfer waited for data. */
  observe(gapMs: number): void {
    this.#gapMs = Math.max(gapMs, DECAY * this.#gapMs);
  }
}
