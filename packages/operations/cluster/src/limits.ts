// Limits and timeouts for operating a cluster, with units and rationale.

/** Poll interval for a starting node or cluster: well below a noticeable delay. */
export const POLL_INTERVAL_MS = 50;

/** Default pause of a remote node, in ms: several elections, but short. */
export const HOST_PAUSE_MS_DEFAULT = 10_000;
/** Per-datacenter timeout of a status poll, in ms: a paused node must not delay the others' results. */
export const POLL_TIMEOUT_MS = 500;
/** Without a new step, the interval grows to this share of the time since the last one, and up to an election timeout. */
export const MOVE_POLL_BACKOFF_SHARE = 0.25;
export const MOVE_POLL_INTERVAL_MS_MAX = 1_000;
/** A move that has not ended by then will not: the slowest step is a snapshot of a voter-to-be. */
export const MOVE_TIMEOUT_MS = 120_000;
/** A change of members waits this long for a leader: several elections. */
export const LEADERLESS_MS_MAX = 15_000;
/** How often a probe writes while the primary region moves: the resolution of the pause. */
export const PROBE_INTERVAL_MS = 20;
/** Timeout of a probe write; the cluster has no primary for the duration of a forced failover. */
export const PROBE_TIMEOUT_MS = 60_000;
/** The start of a lag waits this long for earlier writes, in ms: several times what a replica needs after a restart or a change of its source. */
export const LAG_START_MS_MAX = 5_000;
/** A region that has not heard from the leader for this long is considered partitioned. */
export const CUT_OFF_MS = 2_000;

/** Bounds on a fault from outside, such as a playground link: far above any topology's names and size. */
export const PLACE_CHARACTERS_MAX = 256;
export const FAULT_TARGETS_MAX = 256;
/** The largest wall-clock offset that a node accepts. */
export const CLOCK_STEP_MS_MAX = 3_600_000;
/** Fewer voters have no majority once one is lost. */
export const VOTERS_TO_LOSE_ONE_MIN = 3;
/** How a certificate searches the log before a fork for the first attempts of retried commits. */
export const RETRY_SEARCH = {
  /** Twelve times the SDK's default timeout, after which it stops retrying. */
  durationMs: 60_000,
  /** About one page of small entries. */
  spanEntries: 4_000,
  pageTimeoutMs: 10_000,
} as const;

/** Wall time at virtual time zero, in ms since 1970: a fixed date, so that equal seeds give equal reports. */
export const SIM_EPOCH_MS: number = Date.UTC(2026, 0, 1);
/** The start dates of a simulated cluster. A test's boots earlier, and stored times are unsigned. Later years have no plain ISO form. */
export const START_DATES = { min: "1970-01-02", max: "9999-01-01" } as const;
