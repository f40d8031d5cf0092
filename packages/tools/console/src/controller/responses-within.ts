// Collects the responses that arrive before a timeout on the cluster's clock.
import type { ClusterClock } from "@kvorum/cluster";

/** The responses received within the timeout, without errors. Never rejects. */
export async function responsesWithin<T>(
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
        // Nodes that do not respond are omitted by design.
      }
    }),
  );
  await Promise.race([all, clock.sleepUntil(clock.nowMs() + waitMs, over.signal)]);
  over.abort();
  return [...answers];
}
