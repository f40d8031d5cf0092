// Limits of a node's operation metrics and logging.

/** An operation that takes this long is logged. Three round trips around the world. */
export const SLOW_OPERATION_MS = 1_000;

/**
 * Minimum interval between warnings of one kind. An outage fails thousands of operations a second, and logging is
 * synchronous.
 */
export const OPERATION_LOG_INTERVAL_MS = 1_000;
