// Blocks the event loop like a long GC pause: no timers fire and no sockets are read. The node cannot receive a resume
// command, so every pause has a fixed duration.
import { KvorumError } from "@kvorum/base";
import { PAUSE_LEAD_MS, PAUSE_MS_MAX } from "@kvorum/protocol";

/** The returned function throws KvorumError invalid_argument for an out-of-range duration. */
export function createLoopPause(): (durationMs: number) => void {
  const neverNotified = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
  let due: NodeJS.Timeout | undefined;
  return (durationMs) => {
    if (!(durationMs > 0 && durationMs <= PAUSE_MS_MAX)) {
      throw new KvorumError(
        "invalid_argument",
        `a pause lasts more than 0 and at most ${PAUSE_MS_MAX} ms, found ${durationMs}`,
      );
    }
    // Concurrent requests do not accumulate.
    clearTimeout(due);
    due = setTimeout(() => Atomics.wait(neverNotified, 0, 0, durationMs), PAUSE_LEAD_MS).unref();
  };
}
