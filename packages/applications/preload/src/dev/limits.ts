// Limits of the hook that `kvorum dev` loads into an application.

/** For discovering the cluster. Generous, because all copies start at once. */
export const CONNECT_TIMEOUT_MS = 20_000;

/** Of one KV call, retries included. Outlasts an election or a planned failover. */
export const CALL_TIMEOUT_MS = 10_000;

/** Unsent messages beyond which profile events and broadcasts are dropped. */
export const BACKLOG_BYTES_MAX: number = 16 * 1024 * 1024;

/** Call sites in a Server-Timing header, and the length of each description. Proxies limit headers to a few kB. */
export const TIMING_SITES_MAX = 8;
export const TIMING_TEXT_LENGTH_MAX = 120;

/** A larger difference between the monotonic and the wall clock means that the machine was suspended. */
export const CLOCK_DRIFT_MS_MAX = 50;

/** Call sites that are remembered as background work. */
export const BACKGROUND_SITES_MAX = 1_000;

/** Of a recorded request's body, and of a fetched response's. A request with more is not replayed. */
export const RECORDED_BODY_BYTES_MAX: number = 1024 * 1024;
/** Outbound fetches that are recorded per request. */
export const RECORDED_FETCHES_MAX = 32;
/** Entries that are remembered as recorded. Past it they are sent again, and the supervisor drops them. */
export const REPORTED_ENTRIES_MAX = 50_000;

/** Lists of one request for which it is noted whether they were read to their end. An event stream may make any number. */
export const REQUEST_LISTS_MAX = 100;

/** How long after its response a request's calls are recorded with it. A poller that the request started keeps its context forever. */
export const LATE_CALL_MS_MAX = 120_000;
