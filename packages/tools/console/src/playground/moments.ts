// Rounds times to binary fractions of a millisecond, so that sums and differences, and therefore replays, are exact.

/** Times are binary fractions of a ms, so that their sums and differences, and therefore seeks, are exact. */
const MOMENTS_PER_MS = 1024;

/** The nearest moment. */
export function momentAt(atMs: number): number {
  return Math.round(atMs * MOMENTS_PER_MS) / MOMENTS_PER_MS;
}

/** Rounds up, so that everything due at `atMs` has happened by the result. */
export function momentAfter(atMs: number): number {
  return (Math.floor(atMs * MOMENTS_PER_MS) + 1) / MOMENTS_PER_MS;
}
