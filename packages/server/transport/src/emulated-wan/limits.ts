// Limits of the emulated WAN, each with its unit and rationale.

/**
 * Maximum bytes that a node queues over all its links. The largest windows between datacenters take a few MB for each
 * of a dozen links. Beyond this, a peer or client is ignoring its window, and its messages are dropped.
 */
export const HELD_BYTES_MAX = 256 * 1024 * 1024;

/** Memory per queued message besides its payload: the closures and objects that it retains. */
export const HELD_MESSAGE_OVERHEAD_BYTES = 512;

/** Deliveries before yielding to the event loop: at about 10 us each, it is blocked for at most 1 ms. */
export const DELIVERIES_PER_ITERATION_MAX = 100;

/**
 * An older timestamp is from another machine's clock or from a paused process, so the frame counts as sent now.
 * Loopback delivers within milliseconds.
 */
export const STAMP_AGE_MS_MAX = 5_000;

/** Less use than that within this many ms, 2% of the link, is not told: it would delay the peers' messages in a lump. */
export const SHARED_USE_AGE_MS_MAX = 250;
