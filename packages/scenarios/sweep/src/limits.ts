// Every bound of a sweep, with unit and reason.

/** Values that a search tries across its range before it bisects. */
export const FIND_SCAN_POINTS = 6;
/** A search ends when its interval is this share of its upper end: seeds differ by about as much. */
export const FIND_PRECISION = 0.03;
/** Values around a predicted capacity that a search tries before it bisects: the two next to it, and one more if they agree. */
export const FIND_PREDICTED_POINTS_MAX = 3;
/** A utilization counts as proportional to a setting if the setting accounts for at least this share of it. */
export const FIND_PROPORTIONAL_SHARE_MIN = 0.75;
/** Ends a search whose boundary is at zero, where no relative precision is reached. */
export const FIND_BISECTIONS_MAX = 10;
/** Sets of regions of one size from which the next size is grown: all of them, for up to two replicas among 63 regions. */
export const PLACEMENTS_KEPT_MAX = 4_000;
/** With built-in round trips, a placement within this many percent of the best may be the better one: see docs/reference/fidelity.md#error. */
export const PLACEMENT_ERROR_PERCENT = 7;
/** The best by arithmetic that are simulated. */
export const PLACEMENTS_SIMULATED = 5;
/** The routes of a sweep that fit across a terminal. The page has all. */
export const ROUTE_COLUMNS_MAX = 4;
/** The widest default range of a search for lag, in ms. Deno Deploy documented a typical lag of under 10 s, and later of under 5 s. */
export const LAG_RANGE_MS = { low: 10, high: 10_000 };
/** That search scans these multiples of each power of ten, so it finds every range of failures whose ends differ by a factor of 2.5. */
export const LAG_SCAN_STEPS: readonly number[] = [1, 2, 5];
/** The limits that the search finds. Each costs about five more values, and a failure at a higher lag often follows from an earlier one. */
export const LAG_LIMITS_MAX = 5;
/** An error that also occurs without lag counts if its share rises by this many standard errors. Chance does that in 1 of 700 comparisons. */
export const LAG_ERROR_RISE_MIN = 3;
