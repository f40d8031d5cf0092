// Every bound of a sweep, with unit and reason.

/** Values around a predicted capacity that a search tries before it bisects: the two next to it, and one more if they agree. */
export const FIND_PREDICTED_POINTS_MAX = 3;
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
/** The limits that the search finds. Each costs about five more values, and a failure at a higher lag often follows from an earlier one. */
export const LAG_LIMITS_MAX = 5;
