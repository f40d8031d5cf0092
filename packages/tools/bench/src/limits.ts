// What is measured and for how long.
import { assert } from "@kvorum/base";

/** Operations in flight at which everything is measured. */
export const IN_FLIGHT_LEVELS = [1, 64, 256] as const;

/** What is measured on a cluster. */
export const CLUSTER_OPERATIONS = [
  { operation: "set", name: "durable quorum writes" },
  { operation: "get", name: "strong reads" },
  { operation: "get_eventual", name: "eventual reads" },
] as const;

/** Bytes of a value, an echo's payload per operation, and a floor's record. */
export const VALUE_BYTES = 100;
/** Bytes of a key in an echo: an encoded key of the workload. */
export const KEY_BYTES = 16;
/** Operations per message in the echo that uses the library's codec. */
export const ECHO_OPERATIONS_PER_MESSAGE = 64;
/** Distinct keys that are written and read: few enough for the warm-up to write them all. */
export const KEYS = 10_000;
/** Bytes written before each fdatasync in its baseline: one page. */
export const PAGE_BYTES = 4_096;

/** Durations of the baseline measurements, in ms. */
export interface BaselinePlan {
  /** Before the first window of a baseline. */
  readonly warmupMs: number;
  readonly windowMs: number;
}

export const FLOOR_FULL_PLAN: BaselinePlan = { warmupMs: 2_000, windowMs: 1_500 };
export const FLOOR_QUICK_PLAN: BaselinePlan = { warmupMs: 500, windowMs: 500 };

/** Durations for a run of interleaved programs. */
export interface SideBySidePlan {
  /** Per side, before its first window, in ms. */
  readonly warmupMs: number;
  /** One window of one side, in ms. */
  readonly windowMs: number;
  /** Interleaved windows per side: odd, since the median is reported. */
  readonly rounds: number;
  /**
   * Operations per side before each level, at 1 in flight and at more. V8 optimizes a function after a number of calls, not of
   * seconds: at 1 in flight, the write path reaches its full speed only after more than 10,000 operations.
   */
  readonly warmOperations?: { readonly alone: number; readonly together: number };
}

export const SIDE_BY_SIDE_FULL_PLAN: SideBySidePlan = { warmupMs: 5_000, windowMs: 2_000, rounds: 3 };
/** For clusters, whose first operations are much slower than later ones. */
export const CLUSTER_FULL_PLAN: SideBySidePlan = {
  ...SIDE_BY_SIDE_FULL_PLAN,
  warmOperations: { alone: 20_000, together: 60_000 },
};
/** Lone operations in one warm-up task: within CHILD_TIMEOUT_MS on a disk that needs 20 ms for a flush. */
export const WARM_TASK_OPERATIONS = 2_000;
export const SIDE_BY_SIDE_QUICK_PLAN: SideBySidePlan = { warmupMs: 2_000, windowMs: 500, rounds: 3 };

/** Cluster sizes for the growth benchmark: as large as a two-core machine can run. */
export const VOTERS = [1, 3, 5] as const;
export const LEARNERS = [2, 4, 8, 12] as const;
export const KEY_COUNTS = [10_000, 100_000, 1_000_000] as const;
/** Opt-in: filling the largest store takes minutes and 3 GB of disk. */
export const KEY_COUNTS_LARGE = [...KEY_COUNTS, 10_000_000] as const;

/** Durations for one point of a curve. */
export const GROWTH_FULL_PLAN: SideBySidePlan = { warmupMs: 2_000, windowMs: 1_000, rounds: 3 };
export const GROWTH_QUICK_PLAN: SideBySidePlan = { warmupMs: 1_000, windowMs: 300, rounds: 3 };

/**
 * A window of `bench features` ends when it has used this much CPU time, so that the 10 ms resolution of a process's clock matters
 * equally little on a busy machine and for a task that mostly waits for the disk. The first warm-up counts operations instead, as
 * V8 does before it optimizes a function.
 */
export const FEATURES_FULL_PLAN = { warmupOperations: 3_000, windowCpuMs: 300, rounds: 2 };
export const FEATURES_QUICK_PLAN = { warmupOperations: 100, windowCpuMs: 100, rounds: 1 };

/** Records of the import by URL, unless the user sets a count. */
export const IMPORT_FULL_RECORDS = 1_000_000;
export const IMPORT_QUICK_RECORDS = 100_000;

/** Pause between windows, so that the backlog of one is not measured in the next. */
export const SETTLE_MS = 100;
/** Timeout for etcd's start and for its catch-up, in ms: several elections on a busy machine. */
export const ETCD_START_MS_MAX = 30_000;
/** A child that has not responded by then is hung: twice the longest task. */
export const CHILD_TIMEOUT_MS = 90_000;

assert(
  IN_FLIGHT_LEVELS.every((level) => level < ECHO_OPERATIONS_PER_MESSAGE || level % ECHO_OPERATIONS_PER_MESSAGE === 0),
  "a level is a whole number of messages",
);

/** An append whose time is that of its data, not of its flush. */
export const LARGE_APPEND_BYTES = 1024 * 1024;
