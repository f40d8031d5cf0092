// Client latency, which distinguishes a local from a remote response.

/** "2.1 ms", "231 ms": as exact as it matters. */
export function formatLatency(tookMs: number): string {
  return `${tookMs < 10 ? tookMs.toFixed(1) : Math.round(tookMs)} ms`;
}

/** Returns the result of `work`, and its duration. */
export async function timed<T>(work: () => Promise<T>): Promise<readonly [result: T, tookMs: number]> {
  const startedAtMs = performance.now();
  const result = await work();
  return [result, performance.now() - startedAtMs];
}
