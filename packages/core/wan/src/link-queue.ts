// The FIFO queue in front of a link's finite bandwidth. Several directed links may share one.

export class LinkQueue {
  /** Bytes that wait in the send buffers of its connections. Only they write it. */
  waitingBytes = 0;
  /** All bytes that were given to those buffers. */
  offeredBytes = 0;
  /** When it finishes sending what it has accepted. */
  #busyUntilMs = Number.NEGATIVE_INFINITY;
  #acceptedMs = 0;

  /** Accepts something that takes `durationMs` to send. @returns when it has left */
  enqueue(atMs: number, durationMs: number): number {
    this.#busyUntilMs = Math.max(atMs, this.#busyUntilMs) + durationMs;
    this.#acceptedMs += durationMs;
    return this.#busyUntilMs;
  }

  /** Removes what has not been sent by now. */
  clear(nowMs: number): void {
    this.#acceptedMs = this.busyMs(nowMs);
    this.#busyUntilMs = Math.min(nowMs, this.#busyUntilMs);
  }

  /** The total time spent sending. */
  busyMs(nowMs: number): number {
    return Math.max(0, this.#acceptedMs - Math.max(0, this.#busyUntilMs - nowMs));
  }
}
