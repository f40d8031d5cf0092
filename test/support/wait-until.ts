// Polls a condition on another process until it is true or times out.
import { setTimeout as delay } from "node:timers/promises";

export const POLL_INTERVAL_MS = 50;

/**
 * Resolves with the first result that is not undefined.
 * @param what the condition, for the error message: "all replicas agree"
 * @param look returns undefined to keep polling
 * @param describeState describes the current state, for the error message
 */
export async function waitUntil<T>(options: {
  readonly what: string;
  readonly timeoutMs: number;
  readonly look: () => Promise<T | undefined> | T | undefined;
  readonly describeState?: () => string;
}): Promise<T> {
  const { what, timeoutMs, look, describeState } = options;
  const giveUpAtMs = performance.now() + timeoutMs;
  for (;;) {
    const found = await look();
    if (found !== undefined) {
      return found;
    }
    if (performance.now() > giveUpAtMs) {
      throw new Error(
        `${what}: not within ${timeoutMs} ms${describeState === undefined ? "" : `; ${describeState()}`}`,
      );
    }
    await delay(POLL_INTERVAL_MS);
  }
}
