// Congestion window for commit bytes in flight. A node can reject only requests that it has read: if clients send more
// than it reads within their timeouts, every outcome is unknown. So the window grows on fast responses and shrinks on
// late ones.
import { COMMIT_LATE_MS, COMMITS_IN_FLIGHT_BYTES_MAX, COMMITS_IN_FLIGHT_BYTES_MIN } from "../limits.ts";

export class CommitWindow {
  #limitBytes = COMMITS_IN_FLIGHT_BYTES_MIN;
  #inFlightBytes = 0;

  get hasSpace(): boolean {
    return this.#inFlightBytes < this.#limitBytes;
  }

  sent(sizeBytes: number): void {
    this.#inFlightBytes += sizeBytes;
  }

  /** A full window of responses doubles or halves it. An underused window does not grow. */
  settled({ sizeBytes, tookMs }: { readonly sizeBytes: number; readonly tookMs: number }): void {
    if (tookMs >= COMMIT_LATE_MS) {
      this.#limitBytes = Math.max(COMMITS_IN_FLIGHT_BYTES_MIN, this.#limitBytes - sizeBytes / 2);
    } else if (!this.hasSpace) {
      this.#limitBytes = Math.min(COMMITS_IN_FLIGHT_BYTES_MAX, this.#limitBytes + sizeBytes);
    }
    this.#inFlightBytes -= sizeBytes;
  }
}
