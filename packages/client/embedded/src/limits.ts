// Limits and constants of the embedded store.

import { assert, parseRegion } from "@kvorum/base";
import { DEFAULT_SETTINGS, OPERATIONS_OPEN_MAX, type ReplicaSettings } from "@kvorum/replica";
import { LOCK_WAIT_MS } from "@kvorum/storage";

const MIB = 1024 * 1024;

/** The region of a store, and of all its clients. */
export const LOCAL_REGION = parseRegion("local");

/** A single voter needs no election or heartbeats, so an idle store wakes up only once a second. */
export const LOCAL_RAFT_TIMING = { heartbeatIntervalMs: 1_000, electionTimeoutMs: 3_000 } as const;

/** Nothing is shipped, so the log serves only recovery: entries covered by a checkpoint are not needed. */
export const DIRECTORY_SETTINGS: ReplicaSettings = {
  ...DEFAULT_SETTINGS,
  regionLeaseMs: 0,
  logKeptBytesMax: 64 * MIB,
};

/** An in-memory store is never recovered. It has a log only because the replica writes one. */
export const MEMORY_SETTINGS: ReplicaSettings = { ...DIRECTORY_SETTINGS, logKeptBytesMax: 1 * MIB };

/** Longest run of replica steps as microtasks, in ms. Bounds the delay of the program's timers; yielding is cheap. */
export const MICROTASK_RUN_MS_MAX = 1;
/** The longest run of microtasks after the program has blocked the thread, in ms. */
export const MICROTASK_LONG_RUN_MS_MAX = 50;

/** The replica's clock counts at most this much of the delay of a timer or a step, in ms. A longer one means a blocked thread. */
export const CALLBACK_DELAY_MS_MAX = 20;

/** Keys and values in flight at the replica. Further operations wait in order, without a bound, as in Deno. */
export const IN_FLIGHT_BYTES_MAX = 16 * MIB;
/** The minimum size charged per operation, which also bounds their number. */
export const OPERATION_BYTES_MIN = 4096;

/** A holder serves only clients of the same version. Prefer a message that the holder announces in its address, so that releases can share a store. */
export const SHARING_VERSION = 1;
/** A client counts time in ticks of this length, in ms. A timeout is late by at most one. */
export const CLIENT_TICK_MS = 100;
/** A client's operations in flight: 1,024 small ones. The others wait in order, so that one client cannot hold up the rest for long. */
export const CLIENT_WINDOW_BYTES = 4 * MIB;
/** The longest pause between two attempts to reach a holder or to get its lock, in ms. */
export const RETRY_PAUSE_MS_MAX = 30;
/** How long to wait for a holder that cannot serve this thread, in ms. It may be a predecessor that is about to end. */
export const REFUSAL_WAIT_MS = LOCK_WAIT_MS;
/** How long a backup waits for a chunk, in ms. It is generous, since a backup that fails must start again. */
export const CHUNK_TIMEOUT_MS = 30_000;
/** A client that has read nothing of its outcomes at this many checks in a row is disconnected. */
export const STALLED_CHECKS_MAX = 2;
/** A pause waits this long for a client that reads nothing of its outcomes, in ms. Every other client waits with it. */
export const PAUSE_UNREAD_MS_MAX = 20;
/** The largest write to a socket, in bytes. */
export const SOCKET_WRITE_BYTES = 64 * 1024;

/** The longest that a helper blocks its worker while it opens a store, in ms. */
export const HELPER_CALL_MS_MAX = 20;
/** How long a worker and its helper wait for each other at a named pipe, in ms. */
export const HELPER_START_TIMEOUT_MS = 30_000;

assert(IN_FLIGHT_BYTES_MAX / OPERATION_BYTES_MIN < OPERATIONS_OPEN_MAX, "the replica accepts all that is in flight");
assert(LOCAL_RAFT_TIMING.heartbeatIntervalMs * 3 <= LOCAL_RAFT_TIMING.electionTimeoutMs, "raft's relation holds");
