// Collects the responses that arrive before a timeout on the cluster's clock.
import type { ClusterClock } from "@kvorum/cluster";

/** What was answered within so many ms; a refusal is no answer. Never rejects. */
export async function answersWithin<T>(
  asked: readonly Promise<T>[],
  { clock, waitMs }: { readonly clock: ClusterClock; readonly waitMs: number },
): Promise<readonly T[]> {
  const over = new AbortController();
  const answers: T[] = [];
  const all = Promise.all(
    asked.map(async (one) => {
      try {
        answers.push(await one);
      } catch {
        // Who does not answer is left out: that is what this is for.
      }
    }),
  );
  await Promise.race([all, clock.sleepUntil(clock.nowMs() + waitMs, over.signal)]);
  over.abort();
  return [...answers];
}
