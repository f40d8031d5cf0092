// Every bound of starting, finding and operating a cluster, with its unit and its reason.
import { assert } from "@kvorum/base";

/** A node that does not answer /healthz by then has failed to start: it opens two LMDB files and two listeners. */
export const NODE_START_TIMEOUT_MS = 30_000;
/** First election, first write and catching up of all replicas; seven that start at once share two busy cores. */
export const CLUSTER_READY_TIMEOUT_MS = 60_000;
/** How often a starting node or cluster is asked again: well below what a person notices. */
export const POLL_INTERVAL_MS = 50;
/** A node finishes what is in flight and flushes after SIGTERM; one that takes longer is killed. */
export const NODE_STOP_TIMEOUT_MS = 10_000;
/**
 * A cluster that stops as a whole has answered by then what can still be answered; a second SIGTERM makes a node leave at once. Longer
 * than the time within which a node takes two signals for one (SIGNAL_REPEAT_MS of node), with space for one that was delivered late.
 */
export const CLUSTER_STOP_GRACE_MS = 800;
/** After SIGKILL only the kernel is left to wait for. */
export const NODE_KILL_TIMEOUT_MS = 5_000;

/** Windows refuses to remove a mapped file until shortly after its process has ended. Node waits 100 ms more for each retry. */
export const REMOVE_RETRIES_MAX = 5;
/** How often a process is looked at that was sent a signal: a fault strikes when its timeline says so, give or take this. */
export const SIGNAL_POLL_MS = 5;
/** How often `up` looks at the processes it watches over: a death is reported within half a second. */
export const WATCH_INTERVAL_MS = 500;
/** A free port may be taken between finding it and using it; more attempts than this mean something else is wrong. */
export const PORT_ATTEMPTS_MAX = 5;
/** Outgoing connections have ports from 32768 on (Linux; others from 49152), well-known servers mostly below 20000. */
export const PORT_MIN = 20_000;
export const PORT_MAX = 32_767;
/** The ports of one cluster stand together: seven datacenters in three regions have 17. */
export const PORT_BLOCK = 32;
/** Deadline of one Admin call, in ms. */
export const ADMIN_TIMEOUT_MS = 5_000;
/** A status call to a live node on this machine; a paused one must not hold up the table. */
export const STATUS_TIMEOUT_MS = 1_000;
/** The first status call to another host: a name is looked up, and TCP and TLS shake hands across an ocean. */
export const HOST_DIAL_TIMEOUT_MS = 5_000;
/** How long a node on another host stands still when nobody says, in ms: several elections, and soon over. */
export const HOST_PAUSE_MS_DEFAULT = 10_000;
/** Readings of another host's clock of which the quickest counts: the first pays for the connection, others meet a busy moment. */
export const CLOCK_SAMPLES = 5;
/** How long the offset of another host's clock is believed, in ms: quartz drifts by about 1 ms in this time. */
export const CLOCK_OFFSET_AGE_MS_MAX = 20_000;
/** How long a look waits for a datacenter, in ms: one that is frozen must not hide what the others say. */
export const LOOK_TIMEOUT_MS = 500;
/** One /healthz request on loopback. */
export const HEALTH_TIMEOUT_MS = 1_000;
/** The slowest disk that can be asked for, in ms per flush, as storage bounds it: past it everything has given up. */
export const FLUSH_MS_MAX = 10_000;
/** What a node that was told nothing goes by (as in node). */
export const REGION_LEASE_MS_DEFAULT = 10_000;
/** How often the state of a move is looked at: well below what a pause of writes is measured in. */
export const MOVE_POLL_INTERVAL_MS = 30;
/** A move that has not ended by then will not: the slowest step is a snapshot of a voter-to-be. */
export const MOVE_TIMEOUT_MS = 120_000;
/** How often a probe writes while the primary region moves: the resolution of the pause. */
export const PROBE_INTERVAL_MS = 20;
/** A probe that was not answered by then is given up; the cluster is without a primary for a forced failover's length. */
export const PROBE_TIMEOUT_MS = 60_000;
/** A region in which nobody heard of the leader for this long is cut off from it. */
export const CUT_OFF_MS = 2_000;
/** A file that people write: the million characters that YAML may have (packages/wan), in any encoding. */
export const TEXT_FILE_BYTES_MAX = 4 * 1024 * 1024;
/** How often a container is asked to freeze: runc was seen to give up once, on a busy machine. */
export const FREEZE_ATTEMPTS_MAX = 3;

assert(POLL_INTERVAL_MS * 10 <= NODE_START_TIMEOUT_MS, "a starting node is polled several times before it is given up");
assert(HEALTH_TIMEOUT_MS < NODE_START_TIMEOUT_MS, "one health request fits into the time a node has to start");

/** Bounds on a fault from outside, such as a playground link: far above any topology's names and size. */
export const PLACE_CHARACTERS_MAX = 256;
export const FAULT_TARGETS_MAX = 256;
/** The largest wall-clock offset that a node accepts. */
export const CLOCK_STEP_MS_MAX = 3_600_000;
/** Fewer voters have no majority once one is lost. */
export const VOTERS_TO_LOSE_ONE_MIN = 3;
/** How often a simulated outage checks its precondition: often enough to catch a planned failover halfway. */
export const OUTAGE_POLL_MS = 100;
/** The simulated operator's reaction time before each attempt at a forced failover. */
export const OUTAGE_RETRY_MS = 1_000;
