// What loops of long polls have in common: which failures pass by themselves, and the wait for that.
import { isTransient } from "@kvorum/base";
import type { Outcome } from "@kvorum/kv";
import { type ClientClock, createClientClock } from "./remote/client-clock.ts";

/**
 * Whether polling again may help. A client that has too many polls out already does not count as one that will have fewer soon:
 * nobody would learn that its watch never began.
 */
export function isPassing(outcome: Outcome): boolean {
  return outcome.kind === "failed" && isTransient(outcome.code) && outcome.code !== "resource_exhausted";
}

/** Resolves after `durationMs`, or as soon as the signal is aborted. */
export function pause(
  durationMs: number,
  signal: AbortSignal,
  clock: ClientClock = createClientClock(globalThis),
): Promise<void> {
  return new Promise((resolve) => {
    const end = (): void => {
      cancel();
      signal.removeEventListener("abort", end);
      resolve();
    };
    const cancel = clock.callAfter(durationMs, end);
    signal.addEventListener("abort", end);
    if (signal.aborted) {
      end();
    }
  });
}
