// Limits and timeouts of `kvorum dev`.

/** Deno's default port. The copies take the free ports from here on. */
export const FIRST_PORT_DEFAULT = 8000;

/** A copy without a server counts as ready this long after its last start-up call: it may be a queue worker. */
export const READY_SILENCE_MS = 10_000;

/** The same for a copy that has reported nothing yet: it may be downloading or type-checking its modules. */
export const START_SILENCE_MS = 60_000;

/** From SIGINT to SIGKILL. */
export const STOP_TIMEOUT_MS = 3_000;

/** For the last output and events of a process that has exited. */
export const DRAIN_TIMEOUT_MS = 1_000;

/** Calls listed per request; further ones are only counted. */
export const REQUEST_CALLS_MAX = 1_000;

/** Calls of background work or of an event stream form one group while the pauses between them are shorter than this. */
export const GROUP_GAP_MS = 100;
/** How long such a group waits for its next call to finish: several of the longest round trips. */
export const GROUP_WAIT_MS = 1_000;

/** Reads that are compared with the leader at the same time; the staleness of further ones is unknown. */
export const LEADER_READS_MAX = 64;
export const LEADER_TIMEOUT_MS = 1_000;
/** For connecting and cleaning up, which may coincide with the start of all copies. */
export const CLUSTER_TIMEOUT_MS = 10_000;

/** How long the leader's name and the links' faults are cached. */
export const CLUSTER_STATE_AGE_MS_MAX = 250;

/** A write that the leader has applied is acknowledged to a distant copy within this time. */
export const WRITE_REPORT_MS = 500;

/** Requests printed per second. A load test would otherwise be slowed down by the terminal. */
export const REQUEST_LINES_PER_SECOND_MAX = 50;

/** How long a copy's line of output waits for the same line from the other copies, and how many lines wait at most. */
export const LINE_WAIT_MS = 1_000;
export const WAITING_LINES_MAX = 500;
