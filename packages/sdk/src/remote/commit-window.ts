// How many bytes of commits a client has in flight. A node can refuse only what it has read: when many clients send more than it reads
// within their timeouts, nobody learns any outcome. So each sends more while answers come soon, and less when they come late.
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

  /** A whole window of answers doubles it, or halves it. One that is not used has shown nothing, and does not grow. */
  settled({ sizeBytes, tookMs }: { readonly sizeBytes: number; readonly tookMs: number }): void {
    if (tookMs >= COMMIT_LATE_MS) {
      this.#limitBytes = Math.max(COMMITS_IN_FLIGHT_BYTES_MIN, this.#limitBytes - sizeBytes / 2);
    } else if (!this.hasSpace) {
      this.#limitBytes = Math.min(COMMITS_IN_FLIGHT_BYTES_MAX, this.#limitBytes + sizeBytes);
    }
    this.#inFlightBytes -= sizeBytes;
  }
}
