// How finely this machine can sleep. Windows wakes a thread only on a tick of 15.6 ms, unless some program asks for more.
import { realTime } from "./real-time.ts";

/** Half a Windows tick. A busy machine does not delay every sample that much. */
const COARSE_FROM_MS = 8;
const SLEEP_MS = 1;
/** A busy machine lengthens a sleep, so the shortest one counts. */
const SAMPLES_MAX = 12;

let measured: { readonly tickMs: number | null } | undefined;

/** The length of a tick if it is coarse, else null. The first call blocks for a millisecond, or for twelve ticks. */
export function findCoarseTimerTickMs(): number | null {
  const neverNotified = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
  measured ??= { tickMs: measureCoarseTickMs(realTime.nowMs, (ms) => void Atomics.wait(neverNotified, 0, 0, ms)) };
  return measured.tickMs;
}

export function measureCoarseTickMs(nowMs: () => number, sleep: (durationMs: number) => void): number | null {
  let shortestMs = Number.POSITIVE_INFINITY;
  // Ends on a tick, so that the samples are whole ticks.
  sleep(SLEEP_MS);
  for (let sample = 0; sample < SAMPLES_MAX && shortestMs >= COARSE_FROM_MS; sample++) {
    const startMs = nowMs();
    sleep(SLEEP_MS);
    shortestMs = Math.min(shortestMs, nowMs() - startMs);
  }
  return shortestMs >= COARSE_FROM_MS ? shortestMs : null;
}
