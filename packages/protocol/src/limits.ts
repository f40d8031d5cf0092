// The hard bounds of the wire, with unit and reason. Server (packages/transport) and clients share them.
import { assert } from "@kvorum/base";
import { KEY_STORED_BYTES_MAX, READ_ENTRIES_MAX, VALUE_BYTES_MAX } from "@kvorum/keyspace";

const KIBIBYTE = 1024;
const MEBIBYTE = 1024 * KIBIBYTE;

/**
 * Operations or outcomes past this size go into the next frame: frames stay small enough for answers to overtake each
 * other, and large enough that the cost per frame (about 20 us) vanishes.
 */
export const SESSION_FRAME_BYTES = 256 * KIBIBYTE;

/** What an entry weighs on the wire besides its key and value: versionstamp, lengths, in protobuf also the key's parts. */
const ENTRY_OVERHEAD_BYTES = 256;

/** The largest answer: a full read of the largest entries; in a unary answer each key travels twice. */
const OUTCOME_BYTES_MAX = READ_ENTRIES_MAX * (2 * KEY_STORED_BYTES_MAX + VALUE_BYTES_MAX + ENTRY_OVERHEAD_BYTES);

/** The largest gRPC message that either side takes: the frame that an answer of the largest size ends. */
export const MESSAGE_BYTES_MAX = OUTCOME_BYTES_MAX + SESSION_FRAME_BYTES + MEBIBYTE;

/** Time that a unary call leaves an operation when the request names none (kv.proto). */
export const TIMEOUT_MS_DEFAULT = 5_000;

/** Entries of a range that names no limit (kv.proto). */
export const RANGE_LIMIT_DEFAULT = 100;

/** Key parts that an audit groups reads by: more of them name single records. */
export const AUDIT_PREFIX_PARTS_MAX = 8;
/** Examples that a node gives of an audit, at about a kilobyte each: one message. */
export const AUDIT_EXAMPLES_MAX = 1_000;

/** Administrative calls give up after this when the caller names no timeout. */
export const ADMIN_TIMEOUT_MS_DEFAULT = 5_000;

/** Reading every commit of a scenario back: some 10^5 records, seconds at most. */
export const READ_COMMITS_TIMEOUT_MS = 60_000;

/**
 * A change of the configuration ends when its last voter has caught up, a forced failover when a region lease of up to a
 * minute has run out: what takes longer than this will not come.
 */
export const CONTROL_TIMEOUT_MS = 120_000;

/** A branch holds what one region acknowledged alone: seconds to read, and a commit per command to apply again. */
export const READ_BRANCH_TIMEOUT_MS = 60_000;
export const APPLY_BRANCH_TIMEOUT_MS = 3_600_000;

/** A state of 100 GiB at 10 MiB/s takes three hours; whoever reads it more slowly holds a snapshot open for too long. */
export const READ_STATE_TIMEOUT_MS = 6 * 3_600_000;

/** What is added to the time that a link measurement may take at the node, for the call itself. */
export const MEASURE_GRACE_MS = 2_000;

/** Samples per link and time per measurement when the request names none (admin.proto). */
export const MEASURE_SAMPLES_DEFAULT = 15;
export const MEASURE_TIMEOUT_MS_DEFAULT = 6_000;

/** First and longest pause of a client channel between attempts to connect: a restarted node is found within 2 s. */
export const RECONNECT_MS_MIN = 100;
export const RECONNECT_MS_MAX = 2_000;

/**
 * What may be in flight on one HTTP/2 stream before its receiver has to answer; each end sets it for what it receives. The widest
 * link of the presets has 142 Mb/s at a round trip of 191 ms, so 3.4 MB are in flight when it is full, and Node gives window back
 * only when half of it is used: twice that. HTTP/2 begins with 64 KiB, which is 0.3 MB/s at that distance, whatever the link.
 */
export const STREAM_WINDOW_BYTES = 8 * MEBIBYTE;

/**
 * The same for all streams of one connection together, where an end can set it by itself: a stream that nobody reads at the moment
 * fills its own window and leaves the others as much.
 */
export const CONNECTION_WINDOW_BYTES = 2 * STREAM_WINDOW_BYTES;

/** A name is looked up again this soon when its address does not answer: a node may have come back under another one. */
export const LOOKUP_INTERVAL_MS = 500;
/** How long a lookup may take before the name's last addresses are used, in ms: more than DNS across an ocean, less than a dial. */
export const LOOKUP_FALLBACK_MS = 400;
/** Threads of libuv's pool: its default, which file I/O keeps, and a bound that is enough for 62 names. */
export const THREAD_POOL_SIZE_DEFAULT = 4;
export const THREAD_POOL_SIZE_MAX = 128;

/** A timer that rings later than this, in ms, rang in a process that was computing. */
export const TIMER_LATE_MS_MAX = 250;

/** A connection on which nothing came for this long is probed, and given up when the probe is not answered in time. */
export const KEEPALIVE_INTERVAL_MS = 10_000;
export const KEEPALIVE_TIMEOUT_MS = 5_000;

assert(SESSION_FRAME_BYTES < OUTCOME_BYTES_MAX, "a frame is cut long before the largest outcome");
assert(RECONNECT_MS_MIN <= RECONNECT_MS_MAX, "the first pause is the shortest");
assert(LOOKUP_INTERVAL_MS < RECONNECT_MS_MAX, "every attempt to connect may go to a new address");

/** Log indexes whose traces are asked for at once: some 60 bytes each make an answer of 600 kB. */
export const TRACED_INDEXES_MAX = 10_000;

/** The longest that a node stands still on request, in ms. Nothing can wake it, and no lease or election lasts longer. */
export const PAUSE_MS_MAX = 60_000;
/** A pause begins so long after it was asked for, in ms: the answer leaves first. */
export const PAUSE_LEAD_MS = 50;
