// Limits and constants of virtual time, each with its unit and rationale.

/**
 * Microtasks between two events. The longest chain from a flush to a replica iteration is 5 (1-3 per async function
 * level).
 */
export const MICROTASK_DEPTH_MAX = 12;
/**
 * A long causal chain of events within this much virtual time, in ms, is a livelock. Busy simulations reach 22 events.
 */
export const STANDSTILL_MS = 1;
export const GENERATIONS_AT_STANDSTILL_MAX = 1_000;
