// Bounds of the checkers.

/** Violations that a verdict reports in full: later ones usually follow from the first. */
export const VIOLATIONS_REPORTED_MAX = 50;

/** Keys that a message lists before it gives a count of the rest. */
export const KEYS_REPORTED_MAX = 5;

/** Events, plus the keys of those with several, that are checked at once: about 50 MB. */
export const WINDOW_SIZE = 40_000;

/** Share of a window that is checked again with the next one, so that real-time order is checked across the boundary. */
export const WINDOW_OVERLAP_SHARE = 0.2;
