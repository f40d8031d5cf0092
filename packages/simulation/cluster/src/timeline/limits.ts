// Limits and constants of virtual time, each with its unit and rationale.

/**
 * Microtasks between two events. The longest chain from a flush to a replica iteration is 5 (1-3 per async function
 * level).
 */
export const MICROTASK_DEPTH_MAX = 12;
/**
 * After an event that does not report a settled promise. Stores may settle some without a flush, and those wait an
 * event or two.
 */
export const MICROTASK_DEPTH_ALWAYS = 2;
/**
 * A long causal chain of events within this much virtual time, in ms, is a livelock. Busy simulations reach 22 events.
 */
export const STANDSTILL_MS = 1;
export const GENERATIONS_AT_STANDSTILL_MAX = 1_000;
/** The initial virtual wall clock: 2023-11-14T22:13:20Z. */
export const VIRTUAL_WALL_START_AT_MS = 1_700_000_000_000;
