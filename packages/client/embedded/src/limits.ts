// Limits and constants of the embedded store.

import { assert } from "@kvorum/base";
import { DEFAULT_SETTINGS, OPERATIONS_OPEN_MAX, type ReplicaSettings } from "@kvorum/replica";

const MIB = 1024 * 1024;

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

/** The replica's clock counts at most this much of the delay of a timer or a step, in ms. A longer one means a blocked thread. */
export const CALLBACK_DELAY_MS_MAX = 20;

/** How often an open checks whether the compaction that it waits for has ended, in ms. */
export const COMPACTION_POLL_INTERVAL_MS = 5;

/** The maximum timer interval, in ms. The keep-alive timer fires every 24 days and does nothing. */
export const KEEP_ALIVE_INTERVAL_MS = 2_147_483_647;

/** Keys and values in flight at the replica. Further operations wait in order, without a bound, as in Deno. */
export const IN_FLIGHT_BYTES_MAX = 16 * MIB;
/** The minimum size charged per operation, which also bounds their number. */
export const OPERATION_BYTES_MIN = 4096;

assert(IN_FLIGHT_BYTES_MAX / OPERATION_BYTES_MIN < OPERATIONS_OPEN_MAX, "the replica accepts all that is in flight");
assert(LOCAL_RAFT_TIMING.heartbeatIntervalMs * 3 <= LOCAL_RAFT_TIMING.electionTimeoutMs, "raft's relation holds");
