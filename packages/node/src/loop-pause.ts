// A node freezes itself, as a long garbage collection would: no timer rings and no socket is read. So it cannot be told to go on,
// and every pause has its end from the start.
import { KvorumError } from "@kvorum/base";
import { PAUSE_LEAD_MS, PAUSE_MS_MAX } from "@kvorum/protocol";

/** What it returns throws KvorumError invalid_argument for a duration that is out of bounds. */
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
    // Requests that arrive together do not add up.
    clearTimeout(due);
    due = setTimeout(() => Atomics.wait(neverNotified, 0, 0, durationMs), PAUSE_LEAD_MS).unref();
  };
}
