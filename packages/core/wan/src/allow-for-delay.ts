// The timeout of every wait for a replica: in runs, in tests and in commands.

/**
 * Extends a timeout by the longest deliberate delay, since a delayed replica shows nothing before it has passed.
 * @param places the regions of a topology, or the statuses of datacenters
 */
export function allowForDelay(
  timeoutMs: number,
  places: readonly { readonly replicationDelayMs?: number | undefined }[],
): number {
  return timeoutMs + Math.max(0, ...places.map(({ replicationDelayMs = 0 }) => replicationDelayMs));
}
