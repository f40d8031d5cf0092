// Bounds and timing of a datacenter process.
import { assert } from "@kvorum/base";
import { REQUESTS_UNDER_WAY_MAX } from "@kvorum/kv-connect";
import type { RaftTiming } from "@kvorum/raft";
import { HAND_OVER_MS_MAX } from "@kvorum/replica";

/** Operations in flight get this long to end when the node stops, in ms: the SDK's default timeout is as long. */
export const DRAIN_MS_MAX = 5_000;
/** Terminals, npm and container engines each pass a signal on: copies that arrive within this time, in ms, are one request. */
export const SIGNAL_REPEAT_MS = 500;
/** A stop that takes longer than this is cut off, in ms: below the ten seconds that container engines wait. */
export const STOP_MS_MAX = 9_000;

assert(HAND_OVER_MS_MAX < DRAIN_MS_MAX, "operations that waited for a new leader have time to be answered by it");
assert(DRAIN_MS_MAX < STOP_MS_MAX, "a stop in order is not cut off");

/**
 * Voters are a few ms apart, so a heartbeat every 100 ms is cheap, and an election after 1-2 s of silence leaves room for
 * a process that two busy cores keep waiting, within the 5 s that the published failure table gives.
 */
export const RAFT_TIMING: RaftTiming = { heartbeatIntervalMs: 100, electionTimeoutMs: 1_000 };

/** Entries of a branch that are in memory at once, in bytes; one entry of any size is. */
export const BRANCH_BATCH_BYTES_MAX = 1024 * 1024;
/** A commit of a branch that is applied again may wait this long for a leader, in ms: two elections. */
export const BRANCH_COMMIT_TIMEOUT_MS = 10_000;
/** How often a node that is behind looks whether it has caught up, in ms. */
export const BRANCH_APPLIED_POLL_MS = 20;

/** How long the primary region may serve after a majority of regions was heard, in ms. */
export const REGION_LEASE_MS_DEFAULT = 10_000;
/** A forced failover waits it out: longer than a minute is an outage by itself. */
export const REGION_LEASE_MS_MAX = 60_000;
/** Log that is kept for learners that are away, in bytes: at 1 MB/s that is four minutes; then they take a snapshot. */
export const LOG_KEPT_BYTES_DEFAULT = 256 * 1024 * 1024;
/** Less would have every learner that pauses for a moment take a snapshot. */
export const LOG_KEPT_BYTES_MIN = 64 * 1024;

/** A wall clock that is told to be wrong by more than an hour has nothing more to show, in ms. */
export const WALL_OFFSET_MS_MAX = 3_600_000;

/** Strong reads by lease assume that no clock of a voter runs faster or slower than another's by more than this share. */
export const LEASE_READ_DRIFT_SHARE_MAX = 0.02;

/** A connection that has not said within this which kind of HTTP it speaks is closed, in ms. */
export const FIRST_BYTES_MS_MAX = 10_000;
/**
 * An HTTP/1.1 connection on which nothing comes or goes for this long is closed, in ms, and an HTTP/2 request whose body does not go
 * on. A watch is pinged every 5 s.
 */
export const HTTP_SILENCE_MS_MAX = 60_000;

/** No limit, where Node takes 32 bits. */
const UNLIMITED = 2 ** 32 - 1;

/**
 * A Deno program has one HTTP/2 connection for all its reads, writes and watches. When that is cut, it sends again whatever was under
 * way, and a sum that had been applied counts twice. So no program that does nothing wrong may meet a limit that cuts it: memory is
 * bounded per request, by packages/kv-connect. All of Node's limits, and what Deno's client does:
 *
 * | limit | Node's default | here | why |
 * |---|---|---|---|
 * | maxSessionMemory | 10 MB | none | two lists of 6 MB at a time; past it new streams are refused |
 * | maxSessionRejectedStreams | 100 | none | what was refused is sent again, and the connection goes at the hundredth |
 * | streamResetBurst, streamResetRate | 1,000, then 33 a second | none | each watch that a program ends is a reset |
 * | maxSessionInvalidFrames | 1,000 | none | what is still on its way to a stream that has ended |
 * | maxConcurrentStreams | none | 1,000 | more requests wait in the client, with their bodies; packages/kv-connect raises it for watches |
 * | initialWindowSize | 64 KiB | 8 MiB | a commit travels in one go, on the longest link too |
 * | maxFrameSize, headerTableSize, maxHeaderListPairs, maxHeaderListSize, maxSettings | 16 KiB, 4 KiB, 128, 64 KiB, 32 | as they are | ten short headers, one frame of settings |
 * | maxOutstandingPings, maxOutstandingSettings, maxSendHeaderBlockLength, peerMaxConcurrentStreams | 10, 10, 64 KiB, 100 | as they are | of what this side sends: no pings, settings now and then, three headers, no pushes |
 */
export const HTTP2_OPTIONS = {
  maxSessionMemory: UNLIMITED,
  maxSessionRejectedStreams: UNLIMITED,
  maxSessionInvalidFrames: UNLIMITED,
  streamResetBurst: UNLIMITED,
  streamResetRate: UNLIMITED,
  settings: { maxConcurrentStreams: REQUESTS_UNDER_WAY_MAX, initialWindowSize: 8 * 1024 * 1024 },
} as const;
/**
 * Bytes of requests on their way on one HTTP/2 connection: 142 Mb/s at a round trip of 191 ms are 3.4 MB, and window is given back only
 * when half of it is used.
 */
export const HTTP2_CONNECTION_WINDOW_BYTES = 8 * 1024 * 1024;
/** Answers in flight get this long to leave when the node stops, in ms; what is still open then is cut off. */
export const HTTP_CLOSE_MS_MAX = 1_000;

/** Least time between two lines about callers that were turned away, in ms. */
export const REFUSAL_LOG_INTERVAL_MS = 1_000;
/** A datacenter that has more entries than this to apply is still catching up: above what a busy moment leaves. */
export const CAUGHT_UP_LAG_ENTRIES_MAX = 1_000;

/** Concurrent queue inspections. Each holds an LMDB read transaction and adds one batch to every event loop iteration. */
export const QUEUE_SCANS_MAX = 4;

/** Connections on each port by default. An idle one takes tens of KiB, so this many fit in a small node's memory. */
export const CONNECTIONS_MAX_DEFAULT = 10_000;
/** The lowest limit that leaves places for the peers of a usual topology. */
export const CONNECTIONS_MAX_MIN = 100;
/** File descriptors that connections must leave for the log, the state and outgoing connections. */
export const FILE_DESCRIPTORS_RESERVED = 256;
