// Limits and timeouts for starting, finding and stopping a live cluster, with their reasons.
import { assert } from "@kvorum/base";
import { POLL_INTERVAL_MS } from "@kvorum/cluster";

/** A node that does not answer /healthz by then has failed to start: it opens two LMDB files and two listeners. */
export const NODE_START_TIMEOUT_MS = 30_000;
/** First election, first write and catching up of all replicas; seven that start at once share two busy cores. */
export const CLUSTER_READY_TIMEOUT_MS = 60_000;
/** A node finishes what is in flight and flushes after SIGTERM; one that takes longer is killed. */
export const NODE_STOP_TIMEOUT_MS = 10_000;
/** After SIGKILL only the kernel is left to wait for. */
export const NODE_KILL_TIMEOUT_MS = 5_000;
/** Windows refuses to remove a mapped file until shortly after its process has ended. Node waits 100 ms more for each retry. */
export const REMOVE_RETRIES_MAX = 5;
/** Poll interval for a signalled process, and so the timing precision of an injected fault. */
export const SIGNAL_POLL_MS = 5;
/** How often `up` polls its processes: an exit is reported within half a second. */
export const WATCH_INTERVAL_MS = 500;
/** A free port may be taken between finding it and using it; more attempts than this mean something else is wrong. */
export const PORT_ATTEMPTS_MAX = 5;
/** Outgoing connections have ports from 32768 on (Linux; others from 49152), well-known servers mostly below 20000. */
export const PORT_MIN = 20_000;
export const PORT_MAX = 32_767;
/** A cluster's ports are contiguous: seven datacenters in three regions use 17. */
export const PORT_BLOCK = 32;
/** The first ports of `kvorum up` where they are free: those of the image, and of the manual's samples. */
export const SAMPLE_GRPC_PORT = 7_400;
export const SAMPLE_HTTP_PORT = 8_400;
/** 128 bits. */
export const ACCESS_TOKEN_BYTES = 16;
/** Deadline of one Admin call, in ms. */
export const ADMIN_TIMEOUT_MS = 5_000;
/** A status call to a live node on this machine; a paused one must not hold up the table. */
export const STATUS_TIMEOUT_MS = 1_000;
/** How long `kvorum status` waits for a process that runs, in ms: a busy machine may not schedule it for seconds. */
export const SLOW_STATUS_TIMEOUT_MS = 5_000;
/** Timeout of the first status call to another host: DNS lookup, and intercontinental TCP and TLS handshakes. */
export const HOST_DIAL_TIMEOUT_MS = 5_000;
/** How long a clock's offset is used without a new bound, in ms: it drifts by up to 2 ms in this time. */
export const CLOCK_OFFSET_AGE_MS_MAX = 20_000;
/** Each of two wall clocks counts whole ms. */
export const WALL_ROUNDING_MS = 2;
export const SUSPENSION = {
  /** The precision of a suspension's length. */
  tickMs: 100,
  /** Even an overloaded machine runs a thread that has slept sooner. */
  lengthMsMin: 3_000,
  /** Time synchronization in a virtual machine may step the wall clock by several seconds. */
  wallStepMsMin: 30_000,
} as const;
/** One /healthz request on loopback. */
export const HEALTH_TIMEOUT_MS = 1_000;
/** Attempts to pause a container: runc can time out on a busy machine. */
export const FREEZE_ATTEMPTS_MAX = 3;
/** A command that did not ask for containers must not hang with their engine. */
export const ENGINE_LOOKUP_TIMEOUT_MS = 15_000;
/** The order of a cluster's regions is recovered from the volumes of 0.9.0 or earlier by trying each. Seven regions have 5,040 orders. */
export const ORDERED_REGIONS_MAX = 7;

assert(POLL_INTERVAL_MS * 10 <= NODE_START_TIMEOUT_MS, "a starting node is polled several times before it is given up");
assert(PORT_MIN % PORT_BLOCK === 0, "blocks of ports start at multiples of their size");
assert(HEALTH_TIMEOUT_MS < NODE_START_TIMEOUT_MS, "one health request fits into the time a node has to start");
