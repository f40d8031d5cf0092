// Wire protocol limits, each with its unit and rationale. Shared by the server (packages/server/transport) and clients.
import { assert } from "@kvorum/base";
import { ATOMIC_WRITE_BYTES_MAX, KEY_STORED_BYTES_MAX, READ_ENTRIES_MAX, VALUE_BYTES_MAX } from "@kvorum/keyspace";

const KIBIBYTE = 1024;
const MEBIBYTE = 1024 * KIBIBYTE;

/**
 * Frame size at which a new frame starts: small enough to limit head-of-line blocking, and large enough to amortize the
 * per-frame cost (about 20 us).
 */
export const SESSION_FRAME_BYTES = 256 * KIBIBYTE;

/**
 * The bytes that a client sends on one Session call through a proxy. nginx ends a call after 1 MiB by default (client_max_body_size); the
 * rest is left for responses to the node's pings.
 */
export const PROXIED_CALL_BYTES_MAX = 1_000_000;
/** The frame size through a proxy. A frame that ends with the largest commit must fit in one call. */
export const PROXIED_FRAME_BYTES = 64 * KIBIBYTE;
/**
 * A call through a proxy takes new operations for this long. Traefik cuts a call 60 s after it began (readTimeout). A take waits for up to
 * 20 s, so a handler that then blocks its process, and cannot replace the call, has at least 35 s.
 */
export const PROXIED_CALL_AGE_MS_MAX = 5_000;

/** An entry's wire overhead beyond key and value: versionstamp, lengths and, in protobuf, the key's parts. */
export const ENTRY_OVERHEAD_BYTES = 256;

/** The largest response: a full read of the largest entries. A unary response contains each key twice. */
const OUTCOME_BYTES_MAX = READ_ENTRIES_MAX * (2 * KEY_STORED_BYTES_MAX + VALUE_BYTES_MAX + ENTRY_OVERHEAD_BYTES);

/** The largest gRPC message that either side accepts: a frame that ends with the largest response. */
export const MESSAGE_BYTES_MAX = OUTCOME_BYTES_MAX + SESSION_FRAME_BYTES + MEBIBYTE;

/**
 * The entries of a read's ranges without a limit have this many bytes at most. gRPC libraries reject a message above 4 MiB by default;
 * the rest is for the read's keys, and for the one entry that each range returns in any case.
 */
export const RANGES_DEFAULT_BYTES_MAX = 3 * MEBIBYTE;

/** Maximum key parts by which an audit groups reads. Longer prefixes would identify single records. */
export const AUDIT_PREFIX_PARTS_MAX = 8;
/** Maximum audit examples per node. At about a kilobyte each, they fit in one message. */
export const AUDIT_EXAMPLES_MAX = 1_000;

/** Default timeout of admin calls. */
export const ADMIN_TIMEOUT_MS_DEFAULT = 5_000;

/** Timeout for reading all commits of a scenario: about 10^5 records, which takes seconds at most. */
export const READ_COMMITS_TIMEOUT_MS = 60_000;

/**
 * A configuration change waits for its last voter to catch up, and a forced failover for a region lease of up to a
 * minute. Anything slower than this is stuck.
 */
export const CONTROL_TIMEOUT_MS = 120_000;

/**
 * A branch holds the writes that only one region acknowledged: seconds to read, and one commit per command to reapply.
 */
export const READ_BRANCH_TIMEOUT_MS = 60_000;
export const APPLY_BRANCH_TIMEOUT_MS = 3_600_000;

/** A 100 GiB state takes three hours at 10 MiB/s. A slower reader would hold a snapshot open for too long. */
export const READ_STATE_TIMEOUT_MS = 6 * 3_600_000;

/** Default samples per link and duration of a measurement (admin.proto). */
export const MEASURE_SAMPLES_DEFAULT = 15;
export const MEASURE_TIMEOUT_MS_DEFAULT = 6_000;

/** Minimum and maximum reconnect backoff of a client channel: a restarted node is found within 2 s. */
export const RECONNECT_MS_MIN = 100;
export const RECONNECT_MS_MAX = 2_000;

/**
 * HTTP/2 flow-control window per stream, set by each receiver. The presets' largest bandwidth-delay product is 142 Mb/s
 * × 191 ms = 3.4 MB, doubled because Node replenishes the window only when half is used. The default of 64 KiB allows
 * only 0.3 MB/s at that latency.
 */
export const STREAM_WINDOW_BYTES = 8 * MEBIBYTE;

/**
 * The window of a whole connection, where it can be set separately. A stalled stream fills its own window and leaves as
 * much for the others.
 */
export const CONNECTION_WINDOW_BYTES = 2 * STREAM_WINDOW_BYTES;

/** How soon a name is resolved again when its address does not respond, since the node may have moved. */
export const LOOKUP_INTERVAL_MS = 500;
/**
 * The size of libuv's pool: the default, which stays available for file I/O, and a maximum that suffices for 62 names.
 */
export const THREAD_POOL_SIZE_DEFAULT = 4;
export const THREAD_POOL_SIZE_MAX = 128;

/** A timer later than this, in ms, indicates a blocked event loop. */
export const TIMER_LATE_MS_MAX = 250;

/**
 * An admin connection is replaced if a call times out and it has delivered nothing for this long, in ms. That is enough for the
 * handshakes with a distant host, and less than a call's default timeout.
 */
export const ADMIN_SILENCE_MS_MAX = 4_000;
/** The handshake that only improves an error message, in ms: two intercontinental round trips. */
export const TLS_PROBE_TIMEOUT_MS = 1_000;

/** A connection idle for this long is probed, and closed if the probe times out. */
export const KEEPALIVE_INTERVAL_MS = 10_000;
export const KEEPALIVE_TIMEOUT_MS = 5_000;

assert(SESSION_FRAME_BYTES < OUTCOME_BYTES_MAX, "a frame is cut long before the largest outcome");
assert(2 * PROXIED_FRAME_BYTES + ATOMIC_WRITE_BYTES_MAX < PROXIED_CALL_BYTES_MAX, "the largest frame fits in a call");
assert(RECONNECT_MS_MIN <= RECONNECT_MS_MAX, "the first pause is the shortest");
assert(LOOKUP_INTERVAL_MS < RECONNECT_MS_MAX, "every attempt to connect may go to a new address");

/** Maximum log indexes per trace request. At about 60 bytes each, the response is 600 kB. */
export const TRACED_INDEXES_MAX = 10_000;

/** The longest injected pause, in ms. A pause cannot be interrupted, and no lease or election lasts longer. */
export const PAUSE_MS_MAX = 60_000;
/** Delay before a pause starts, in ms, so that the response is sent first. */
export const PAUSE_LEAD_MS = 50;
