// Limits and timeouts of `kvorum dev`.

/** Calls listed per request; further ones are only counted. */
export const REQUEST_CALLS_MAX = 1_000;

/** Finished requests of one process to which a recording can still add the calls that follow their responses. */
export const FINISHED_REQUESTS_MAX = 200;

/** Reads that are compared with the leader at the same time; the staleness of further ones is unknown. */
export const LEADER_READS_MAX = 64;
export const LEADER_TIMEOUT_MS = 1_000;
/** For connecting and cleaning up, which may coincide with the start of all copies. */
export const CLUSTER_TIMEOUT_MS = 10_000;

/** How long the leader's name and the links' faults are cached. */
export const CLUSTER_STATE_AGE_MS_MAX = 250;

/** The size of the data in a recording, as base64. Past it no further request is recorded. */
export const RECORDED_DATA_BYTES_MAX: number = 48 * 1024 * 1024;
/** The part of it for what the databases held when they were opened. Beyond it, only entries that a request read are recorded. */
export const RECORDED_BASE_BYTES_MAX: number = 12 * 1024 * 1024;
/** The size of the requests in a recording with their fetches, and of the fetches outside requests. */
export const RECORDED_HTTP_BYTES_MAX: number = 32 * 1024 * 1024;
/** Requests recorded per route, status and set of KV lines: half are the first ones, and half the latest. */
export const RECORDED_REQUESTS_PER_OPERATION_MAX = 6;
export const RECORDED_REQUESTS_MAX = 1_000;
/** Pairs of a route and a line that reads, and the same for writes: 50 lines for each route of a full profile. */
export const RECORDED_LINES_MAX = 10_000;

/** The first parts of keys that are recorded per line that writes. A line with more takes them from its data. */
export const RECORDED_KEYS_PER_LINE_MAX = 20;
