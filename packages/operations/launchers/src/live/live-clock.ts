// Wall time for a run: the monotonic clock of this machine, to which the nodes' timestamps are converted.
import type { ClusterClock } from "@kvorum/cluster";
import { measureHrtimeOriginMs, NODE_PARENT } from "./node-parent.ts";

/** Deno's process.hrtime() counts from the start of the process, and only a parent on Node can tell the difference. */
const OFFSET_MS = NODE_PARENT === null ? 0 : measureHrtimeOriginMs() - NODE_PARENT.monotonicOriginMs;

export const liveClock: ClusterClock = { nowMs: monotonicNowMs, wallMs: Date.now, sleepUntil };

/** CLOCK_MONOTONIC, which all processes of a machine share; zero is the start of the machine. */
function monotonicNowMs(): number {
  const [seconds, nanoseconds] = process.hrtime();
  return OFFSET_MS + seconds * 1e3 + nanoseconds / 1e6;
}

/** Timers have 1 ms resolution: a timer covers the whole milliseconds, and event loop iterations the rest. */
async function sleepUntil(atMs: number, signal: AbortSignal): Promise<void> {
  const wholeMs = Math.floor(atMs - monotonicNowMs());
  if (wholeMs > 0) {
    await waitMs(wholeMs, signal);
  }
  while (!signal.aborted && monotonicNowMs() < atMs) {
    await new Promise((resolve) => setImmediate(resolve));
  }
}

function waitMs(durationMs: number, signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const wake = (): void => {
      clearTimeout(timer);
      signal.removeEventListener("abort", wake);
      resolve();
    };
    const timer = setTimeout(wake, durationMs);
    signal.addEventListener("abort", wake, { once: true });
    if (signal.aborted) {
      wake();
    }
  });
}
