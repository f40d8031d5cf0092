// Limits of what tracing may cost a node.

/**
 * Maximum spans waiting for a request, response or entry, each: a second of heavy load. Beyond it the oldest is
 * dropped.
 */
export const SPANS_WAITING_MAX = 8_192;

/** Traces that one entry is followed for. An entry may hold thousands of commits, and each costs a span at every datacenter. */
export const TRACES_PER_ENTRY_MAX = 16;

/** How long a node that stops waits for its last spans to leave. A collector that is down must not hold up a rolling update. */
export const FLUSH_MS_MAX = 1_000;

/** Between two warnings that spans were lost. */
export const EXPORT_LOG_INTERVAL_MS = 60_000;

/** Spans follow the wall clock once it is this far from where the monotonic one puts it. Date.now() itself is off by up to 1 ms. */
export const CLOCK_STEP_MS_MIN = 2;
