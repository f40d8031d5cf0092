// Bounds and timing of a datacenter process.
import { assert } from "@kvorum/base";
import { REQUESTS_UNDER_WAY_MAX } from "@kvorum/kv-connect";
import type { RaftTiming } from "@kvorum/raft";
import { HAND_OVER_MS_MAX } from "@kvorum/replica";

/** Grace period for in-flight operations at shutdown, in ms. Equals the SDK's default timeout. */
export const DRAIN_MS_MAX = 5_000;
/** Terminals, npm and container engines each pass a signal on: copies that arrive within this time, in ms, are one request. */
export const SIGNAL_REPEAT_MS = 500;
/** A stop that takes longer than this is cut off, in ms: below the ten seconds that container engines wait. */
export const STOP_MS_MAX = 9_000;

assert(HAND_OVER_MS_MAX < DRAIN_MS_MAX, "operations that waited for a new leader have time to be answered by it");
assert(DRAIN_MS_MAX < STOP_MS_MAX, "a stop in order is not cut off");

/**
 * Voters are a few ms apart, so a 100 ms heartbeat is cheap. An election timeout of 1-2 s tolerates CPU starvation on
 * two busy cores, and stays within the 5 s of the published failure table.
 */
export const RAFT_TIMING: RaftTiming = { heartbeatIntervalMs: 100, electionTimeoutMs: 1_000 };

/** Entries of a branch that are in memory at once, in bytes; one entry of any size is. */
export const BRANCH_BATCH_BYTES_MAX = 1024 * 1024;
/** A commit of a branch that is applied again may wait this long for a leader, in ms: two elections. */
export const BRANCH_COMMIT_TIMEOUT_MS = 10_000;
/** How often a lagging node checks whether it has caught up, in ms. */
export const BRANCH_APPLIED_POLL_MS = 20;

/** How long the primary region may serve after a majority of regions was heard, in ms. */
export const REGION_LEASE_MS_DEFAULT = 10_000;
/** A forced failover waits it out: longer than a minute is an outage by itself. */
export const REGION_LEASE_MS_MAX = 60_000;
/** Log retained for offline learners, in bytes: four minutes at 1 MB/s. Beyond it they need a snapshot. */
export const LOG_KEPT_BYTES_DEFAULT = 256 * 1024 * 1024;
/** With less, any briefly paused learner would need a snapshot. */
export const LOG_KEPT_BYTES_MIN = 64 * 1024;

/** The largest injected wall-clock offset, in ms. More than an hour would test nothing new. */
export const WALL_OFFSET_MS_MAX = 3_600_000;

/** Strong reads by lease assume that no clock of a voter runs faster or slower than another's by more than this share. */
export const LEASE_READ_DRIFT_SHARE_MAX = 0.02;

/** A connection whose HTTP version is still unknown after this many ms is closed. */
export const FIRST_BYTES_MS_MAX = 10_000;
/**
 * Idle timeout for an HTTP/1.1 connection and for a stalled HTTP/2 request body, in ms. Watches are pinged every 5 s.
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
 * Flow-control window per HTTP/2 connection. 142 Mb/s at a 191 ms round-trip time is 3.4 MB, and the window is
 * replenished only when half is used.
 */
export const HTTP2_CONNECTION_WINDOW_BYTES = 8 * 1024 * 1024;
/** Grace period for in-flight responses at shutdown, in ms. Remaining connections are then closed. */
export const HTTP_CLOSE_MS_MAX = 1_000;

/** Minimum interval between log lines about rejected callers, in ms. */
export const REFUSAL_LOG_INTERVAL_MS = 1_000;
/** A datacenter with more unapplied entries than this is catching up. Above the backlog of a normal burst. */
export const CAUGHT_UP_LAG_ENTRIES_MAX = 1_000;

/** Concurrent queue inspections. Each holds an LMDB read transaction and adds one batch to every event loop iteration. */
export const QUEUE_SCANS_MAX = 4;

/** Connections on each port by default. An idle one takes tens of KiB, so this many fit in a small node's memory. */
export const CONNECTIONS_MAX_DEFAULT = 10_000;
/** The lowest limit that leaves places for the peers of a usual topology. */
export const CONNECTIONS_MAX_MIN = 100;
/** File descriptors that connections must leave for the log, the state and outgoing connections. */
export const FILE_DESCRIPTORS_RESERVED = 256;
/** A node whose state is corrupt again within this time after a repair began exits, in ms. */
export const REPAIR_INTERVAL_MS_MIN = 60_000;
