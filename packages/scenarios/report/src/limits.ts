// The thresholds that define what a report says, with unit and reason.

/** A link is as configured when the median is within max(1 ms, 2 %) of it. */
export const LINK_TOLERANCE_MS = 1;
export const LINK_TOLERANCE_FRACTION = 0.02;
/** The conditions under which a link is saturated. Each minimum exceeds the fluctuation of a stable queue. */
export const SATURATION = {
  /** The link sends for this share of the time. Below 1, because stalled senders leave gaps even on an overloaded link. */
  fullShare: 0.9,
  pauseMsMax: 500,
  /** Its backlog grows by this much sending time, in ms, and by this many entries. */
  riseMsMin: 500,
  riseEntriesMin: 20,
  /** Fewer entries suffice over a period this long, in ms: on a thin link, each takes seconds. Most of a ten-second phase. */
  longMs: 8_000,
  longRiseEntriesMin: 3,
  /** A datacenter's backlog counts if it gets this share of a shared link: far more than heartbeats. */
  ownShareMin: 0.1,
} as const;
/** Lag counts in an episode from this peak on, in ms. A restart, a lost packet or a busy machine causes less. */
export const EPISODE_LAG_MS_MIN = 500;
/** An effect that begins within this many ms of a fault's end belongs to its episode: a restart ends before its effects begin. */
export const EPISODE_DELAY_MS_MAX = 1_000;
/** With fewer samples, a high percentile is simply the maximum, and a median has no 95% confidence interval. */
export const PERCENTILE_SAMPLES_MIN = { min: 1, p50: 6, p90: 10, p95: 20, p99: 100, p999: 1_000, max: 1 } as const;
/**
 * Sampling interval, in ms. Samples over sockets have a cost; on virtual time the longest link delay spans two samples.
 */
export const SAMPLE_MS_LIVE = 250;
export const SAMPLE_MS_SIM = 100;
/** Episodes, or changes between phases, that fit on the first screen. The details have all episodes. */
export const EPISODES_SHOWN_MAX = 3;
/** Failed checks that the first paragraph of the first screen names. Each takes about two lines. */
export const FAILED_CHECKS_SHOWN_MAX = 3;

/** The targets of a function's redirects that its line names. report.json has more. */
export const REDIRECTS_SHOWN_MAX = 3;
/** The routes that fit on the first screen. The details and the page have all. */
export const ROUTES_SHOWN_MAX = 12;
/** Of a route's name in a table, in characters. A longer one would leave no space for a region's column. */
export const ROUTE_NAME_LENGTH_MAX = 60;
/** The messages of one kind of exception and one line that are counted separately. With ids in them, there may be thousands. */
export const EXCEPTION_TEXTS_MAX = 3;
