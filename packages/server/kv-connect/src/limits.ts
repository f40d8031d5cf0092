// Limits of the KV Connect server. Limits on stored data are in packages/core/keyspace.
import { assert } from "@kvorum/base";
import { ATOMIC_WRITE_BYTES_MAX, READ_ENTRIES_MAX } from "@kvorum/keyspace";
import { EPHEMERAL_IDLE_MS } from "@kvorum/kv";

/** Maximum data-path request, in bytes: twice the largest atomic write, to allow for bounds and framing. */
export const BODY_BYTES_MAX = 2 * 1024 * 1024;
/** Concurrent requests per HTTP/2 connection, raised for watches. Further requests queue in the client. */
export const REQUESTS_IN_FLIGHT_MAX = 1_000;
/** Total body bytes of this node's unanswered requests: 300 of the largest atomic writes. */
export const BODIES_BYTES_MAX = 256 * 1024 * 1024;
/**
 * In-flight commit bytes per connection; the rest is queued. Covers the longest link's bandwidth-delay product (142
 * Mb/s × 191 ms = 3.4 MB). More would only queue elsewhere, with the timeout running.
 */
export const COMMITS_IN_FLIGHT_BYTES_MAX = 4 * 1024 * 1024;
/** The minimum size charged per commit, in bytes, which allows a thousand small commits in flight. */
export const COMMIT_BYTES_MIN = 4 * 1024;
/**
 * Entries requested by one connection's reads whose responses are undelivered. Equals the limit of one read: at most 66
 * MB.
 */
export const READS_IN_FLIGHT_ENTRIES_MAX = READ_ENTRIES_MAX;
/** Maximum metadata request, in bytes. It contains only the client's supported versions. */
export const METADATA_BODY_BYTES_MAX = 4_096;

/**
 * Commit timeout, in ms, including retries after an unknown outcome. Covers a datacenter restart or a forced failover's
 * wait for the region lease. A client's own retry could not be deduplicated; neither client times out earlier.
 */
export const COMMIT_MS_MAX = 60_000;
/** Delay before a retry, in ms. */
export const RETRY_PAUSE_MS = 100;

/** In-flight frames per watch. Beyond this the next frame waits, and changes are coalesced. */
export const WATCH_FRAMES_IN_FLIGHT_MAX = 32;

/**
 * A cut link does not redeliver messages when it heals, and neither client times out. A message undelivered after this
 * many ms resets the connection, as a TCP timeout would.
 */
export const CROSSING_MS_MAX = 5_000;

/** Header bytes added to each request or response on an emulated link. */
export const HEADERS_BYTES = 200;

/** Maximum message nesting, including unknown groups. The protocol needs three levels. */
export const MESSAGE_DEPTH_MAX = 100;

/** The latest expiry time of a value, in ms since 1970: the largest six-byte number, in the year 10889. */
export const EXPIRE_AT_MS_MAX = 2 ** 48 - 1;

/**
 * Minimum interval between touches of an ephemeral database, in ms. Touches keep a read-only database from expiring.
 * Deno's once-a-minute exchange always triggers one.
 */
export const EPHEMERAL_TOUCH_INTERVAL_MS = 50_000;

/** Maximum ephemeral databases whose last touch is cached, at 100 bytes each. An evicted one is touched again. */
export const EPHEMERAL_TOUCHED_MAX = 10_000;

assert(
  2 * EPHEMERAL_TOUCH_INTERVAL_MS < EPHEMERAL_IDLE_MS,
  "a database in use is touched before it is taken for unused",
);
assert(2 * ATOMIC_WRITE_BYTES_MAX < BODY_BYTES_MAX, "the largest atomic write fits a body");
