// Limits on a node's tracing overhead.

/**
 * Maximum spans waiting for a request, response or entry, each: a second of heavy load. Beyond it the oldest is
 * dropped.
 */
export const SPANS_WAITING_MAX = 8_192;

/** Maximum traces per entry. An entry may hold thousands of commits, and each costs a span at every datacenter. */
export const TRACES_PER_ENTRY_MAX = 16;

/**
 * How long shutdown waits for the last spans to be exported. A collector that is down must not delay a rolling update.
 */
export const FLUSH_MS_MAX = 1_000;
