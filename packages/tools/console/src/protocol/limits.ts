// Limits that the page and the controller share.

/** Interval at which the console's server sends the time, however long a poll takes, in ms. */
export const HEARTBEAT_MS = 1_000;
/** Longer without an update, a page has lost its connection and its requests expire, in ms. Samples this far apart have a gap between them. */
export const SILENCE_MS_MAX = 5 * HEARTBEAT_MS;
/** A region's latest lag stays in its label and in the chart's legend for this long, so that it can be read, in ms. */
export const LAG_SHOWN_MS = 2_000;
