// The defaults and ranges of a replica's settings. Nodes, simulated clusters and the CLI share them, so that a simulation runs what
// production runs.
import { assert } from "@kvorum/base";
import { TIMEOUT_MS_DEFAULT } from "@kvorum/kv";
import type { RaftTiming } from "@kvorum/raft";
import { LEADERSHIP_TRANSFER_MS_MAX, OPERATIONS_OPEN_MAX, SNAPSHOT_CHUNK_BYTES } from "./limits.ts";
import type { ReplicaSettings } from "./replica-options.ts";

/** Checkpoints start at least this far apart, in ms, unless the log is past its bound: one may copy the whole state. */
const CHECKPOINT_INTERVAL_MS_MIN = 5000;

/**
 * Voters are a few ms apart, so a 100 ms heartbeat is cheap. An election timeout of 1-2 s tolerates CPU starvation on
 * two busy cores, and stays within the 5 s of the published failure table.
 */
export const RAFT_TIMING: RaftTiming = { heartbeatIntervalMs: 100, electionTimeoutMs: 1_000 };

/** Default region lease duration, in ms: the longest that a forced failover waits for lease expiry. */
export const REGION_LEASE_MS_DEFAULT = 10_000;
/** A forced failover waits for the lease to expire, so more than a minute would itself be an outage. */
export const REGION_LEASE_MS_MAX = 60_000;

/**
 * Log retention, in bytes of frames: at 1 MB/s of writes a learner may be offline for four minutes without needing a
 * snapshot, and a restart after power loss replays it in a few seconds.
 */
export const LOG_KEPT_BYTES_DEFAULT = 256 * 1024 * 1024;
/** With less, any briefly paused learner would need a snapshot. */
export const LOG_KEPT_BYTES_MIN = 64 * 1024;

/** How long a graceful shutdown waits for in-flight operations, in ms: until their default timeout. */
export const DRAIN_MS_MAX: number = TIMEOUT_MS_DEFAULT;

export const DEFAULT_SETTINGS: ReplicaSettings = {
  reads: { kind: "read_index" },
  regionLeaseMs: REGION_LEASE_MS_DEFAULT,
  operationsOpenMax: OPERATIONS_OPEN_MAX,
  logKeptBytesMax: LOG_KEPT_BYTES_DEFAULT,
  checkpointIntervalMsMin: CHECKPOINT_INTERVAL_MS_MIN,
  snapshotChunkBytes: SNAPSHOT_CHUNK_BYTES,
};

assert(
  LEADERSHIP_TRANSFER_MS_MAX < DRAIN_MS_MAX,
  "operations that waited for a new leader have time to be answered by it",
);
