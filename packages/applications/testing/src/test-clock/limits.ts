// Limits of a test's clock.
import { assert } from "@kvorum/base";
import { QUEUE_LEASE_MS } from "@kvorum/kv";

/** Real time without progress after which virtual time skips to the application's next timer. Local I/O takes less. */
export const TIMER_SKIP_AFTER_MS = 50;
/**
 * Real time for which the clock waits for a `fetch` if the previous one got no answer in time. Each retry against a mock that never
 * answers takes this long, and a local mock that has recovered answers sooner.
 */
export const FETCH_WAIT_AFTER_STALL_MS_MAX = 200;
/** Real time for which KV calls wait for a `fetch` that did not cause them. Below the fetch's own limit, since it may need them. */
export const CALLS_WAIT_FOR_FETCH_MS_MAX = 1_000;
/** Real time for which consecutive fetches hold a wait at one instant. A loop that polls a server has no end. */
export const FETCHES_WAIT_MS_MAX = 10_000;
/** Real time for which the clock stands still for a worker, before it follows real time. Test runners give up after 5 s. */
export const WORKER_SUSPENSION_MS_MAX = 3_000;
/** Iterations of the event loop for which a chain of `setImmediate` holds a wait. A longer one is polling, perhaps for a timer. */
export const IMMEDIATES_AWAITED_MAX = 100;
/** Virtual time that may pass during untracked work of unknown length, such as a request, before the test is warned. */
export const UNTRACKED_WORK_MS_MAX = 1_000;
/** The frames that are searched for the top level of a module. Start-up code seldom nests deeper. */
export const MODULE_FRAMES_MAX = 50;

/** When a test's clock jumps over idle time, in ms (idle-jumps.ts). */
export const JUMP = {
  /** How often a long wait looks for idle time: the cluster's heartbeats cost more than that. */
  lookIntervalMs: 500,
  /** The same after a jump that left the cluster idle. Above STANDSTILL_MS, within which a chain of events is a livelock. */
  lookAgainMs: 2,
  /** No jump begins this close to an expiry or message. */
  dueInMsMin: 10_000,
  /**
   * A fault has had all its effects after this long without a change: the adversary's largest bound or the longest timeout of
   * a transfer (60 s), and the delay of the slowest link (30 s).
   */
  steadyAfterMs: 100_000,
  /** A message between voters takes at most this much longer than their round trip. Above a link's jitter. */
  transitMarginMs: 50,
  /** Between timers, the event loop runs at least once in this much virtual time. An iteration costs as much as several timers. */
  yieldIntervalMs: 10_000,
  /** Simulated after a write: after 2 s, replicas slow their heartbeats and record their commit index. */
  afterWriteMs: 3_000,
  /** A replica of a healthy cluster has proven a smaller age: two idle heartbeats and the longest round trip. */
  healthyAgeMsMax: 2_000,
  /** A replica whose age exceeds this at a jump is cut off, and ages with the jump. The slowest round trip is 60 s. */
  cutOffAgeMs: 65_000,
} as const;

assert(JUMP.dueInMsMin > QUEUE_LEASE_MS, "no jump comes between two renewals of a message's lease");
