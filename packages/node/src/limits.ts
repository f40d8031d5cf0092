// Limits and timeouts of a datacenter process.
import { assert } from "@kvorum/base";
import { REQUESTS_IN_FLIGHT_MAX } from "@kvorum/kv-connect";
import { DRAIN_MS_MAX } from "@kvorum/replica";

/** Shutdown timeout, in ms: below the ten seconds that container engines wait. */
export const STOP_MS_MAX = 9_000;

assert(DRAIN_MS_MAX < STOP_MS_MAX, "a graceful shutdown is not cut off");

/** How long a reapplied branch commit may wait for a leader, in ms: two elections. */
export const BRANCH_COMMIT_TIMEOUT_MS = 10_000;

/** The largest injected wall-clock offset, in ms. More than an hour would test nothing new. */
export const WALL_OFFSET_MS_MAX = 3_600_000;

/** Lease reads assume that the clock rates of any two voters differ by at most this fraction. */
export const LEASE_READ_DRIFT_SHARE_MAX = 0.02;

/** A connection whose HTTP version is still unknown after this many ms is closed. */
export const FIRST_BYTES_MS_MAX = 10_000;
/**
 * Idle timeout for an HTTP/1.1 connection and for a stalled HTTP/2 request body, in ms. Watches are pinged every 5 s.
 */
export const HTTP_SILENCE_MS_MAX = 60_000;

/** Stands for no limit in Node's 32-bit options. */
const UNLIMITED = 2 ** 32 - 1;

/**
 * A Deno program uses one HTTP/2 connection for all its reads, writes and watches. If it closes, Deno retries every
 * in-flight request, and an already applied sum counts twice. So a well-behaved program must never hit a limit that
 * closes the connection; packages/server/kv-connect/src bounds memory per request instead. Node's limits, and the behaviour of
 * Deno's client:
 *
 * | limit | Node's default | here | why |
 * |---|---|---|---|
 * | maxSessionMemory | 10 MB | none | two concurrent 6 MB lists exceed it, and new streams are then refused |
 * | maxSessionRejectedStreams | 100 | none | refused streams are retried, and the hundredth closes the connection |
 * | streamResetBurst, streamResetRate | 1,000, then 33 a second | none | each watch that a program ends is a reset |
 * | maxSessionInvalidFrames | 1,000 | none | frames still in flight to a closed stream |
 * | maxConcurrentStreams | none | 1,000 | further requests queue in the client; kv-connect raises it for watches |
 * | initialWindowSize | 64 KiB | 8 MiB | a commit fits in one window, even on the longest link |
 * | maxFrameSize, headerTableSize, maxHeaderListPairs, maxHeaderListSize, maxSettings | 16 KiB, 4 KiB, 128, 64 KiB, 32 | unchanged | ten short headers, one settings frame |
 * | maxOutstandingPings, maxOutstandingSettings, maxSendHeaderBlockLength, peerMaxConcurrentStreams | 10, 10, 64 KiB, 100 | unchanged | this side sends no pings, occasional settings, three headers and no pushes |
 */
export const HTTP2_OPTIONS = {
  maxSessionMemory: UNLIMITED,
  maxSessionRejectedStreams: UNLIMITED,
  maxSessionInvalidFrames: UNLIMITED,
  streamResetBurst: UNLIMITED,
  streamResetRate: UNLIMITED,
  settings: { maxConcurrentStreams: REQUESTS_IN_FLIGHT_MAX, initialWindowSize: 8 * 1024 * 1024 },
} as const;
/**
 * Flow-control window per HTTP/2 connection. 142 Mb/s at a 191 ms round-trip time is 3.4 MB, and the window is
 * replenished only when half is used.
 */
export const HTTP2_CONNECTION_WINDOW_BYTES = 8 * 1024 * 1024;
/** Grace period for in-flight responses at shutdown, in ms. Remaining connections are then closed. */
export const HTTP_CLOSE_MS_MAX = 1_000;

/** A datacenter with more unapplied entries than this is catching up. Above the backlog of a normal burst. */
export const CAUGHT_UP_LAG_ENTRIES_MAX = 1_000;

/** Concurrent queue inspections. Each holds an LMDB read transaction and adds one batch to every event loop iteration. */
export const QUEUE_SCANS_MAX = 4;

/**
 * Default connection limit per port. An idle connection takes tens of KiB, so this many fit in a small node's memory.
 */
export const CONNECTIONS_MAX_DEFAULT = 10_000;
/** The lowest limit that leaves enough slots for the peers of a typical topology. */
export const CONNECTIONS_MAX_MIN = 100;
/** File descriptors that connections must leave for the log, the state and outgoing connections. */
export const FILE_DESCRIPTORS_RESERVED = 256;

/** Destinations whose status a node keeps: far more than a cluster has. */
export const ARCHIVE_DESTINATIONS_MAX = 64;

/** Sampling of the scheduling delay stops with this many unread samples: five seconds, after which the scenario has ended. */
export const UNREAD_SCHEDULING_SAMPLES_MAX = 100;
/** An observation takes no further batch of commits beyond this many: about 1 MB, and more than a leader commits between two. */
export const OBSERVED_COMMITS_MAX = 20_000;
