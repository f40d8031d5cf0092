// Limits that bound a profile's memory, however long the application runs.

/** Requests that are kept with their calls. Older ones remain in the totals of their route. */
export const RECENT_REQUESTS_MAX = 500;

/** Calls of all those requests together, about 0.5 kB each. */
export const RECENT_CALLS_MAX = 20_000;

/** Distinct routes; further ones share one row. Each row has a histogram of about 100 kB per region. */
export const ROUTES_MAX = 200;

/** Distinct findings. More than a person would read. */
export const FINDINGS_MAX = 1_000;

/** Call sites whose key patterns are learned. */
export const KEY_PATTERNS_MAX = 5_000;

/** Written keys that later reads are compared with. Covers the replication lag at thousands of writes per second. */
export const WRITTEN_KEYS_MAX = 10_000;

/** Distinct keys whose accesses are counted, about 150 bytes each. Hot keys appear long before the limit. */
export const COUNTED_KEYS_MAX = 100_000;

/** Recent requests per route and region whose median is the KV time or the estimate. */
export const ROUTE_SAMPLES_MAX = 101;

/** Of a key as text. Its middle is left out, since keys differ mostly at their ends. */
export const KEY_TEXT_LENGTH_MAX = 400;
