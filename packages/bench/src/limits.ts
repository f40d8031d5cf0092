// What is measured and for how long.
import { assert } from "@kvorum/base";

/** Operations in flight at which everything is measured. */
export const IN_FLIGHT_LEVELS = [1, 64, 256] as const;

/** Bytes of a value, an echo's payload per operation, and a floor's record. */
export const VALUE_BYTES = 100;
/** Bytes of a key in an echo: an encoded key of the workload. */
export const KEY_BYTES = 16;
/** Operations that share a message in the echo whose codec is the library's. */
export const ECHO_OPERATIONS_PER_MESSAGE = 64;
/** Distinct keys that are written and read: few enough for the warm-up to write them all. */
export const KEYS = 10_000;
/** What fdatasync follows in its floor: one page. */
export const PAGE_BYTES = 4_096;

/** Lengths of the floors, in ms. */
export interface FloorPlan {
  /** Of a floor before its first window. */
  readonly warmupMs: number;
  readonly windowMs: number;
}

export const FLOOR_FULL_PLAN: FloorPlan = { warmupMs: 2_000, windowMs: 1_500 };
export const FLOOR_QUICK_PLAN: FloorPlan = { warmupMs: 500, windowMs: 500 };

/** Operations of a Deno program in flight: alone, and the target's sixteen. */
export const KV_CONNECT_LEVELS = [1, 16] as const;

/** Operations of a program on the embedded store in flight: alone, and the target's 64. */
export const EMBEDDED_LEVELS = [1, 64] as const;

/** Lengths of one run of programs that take turns. */
export interface SideBySidePlan {
  /** Of either side before its first window, in ms. */
  readonly warmupMs: number;
  /** Of one window of one side, in ms. */
  readonly windowMs: number;
  /** Windows of each side, interleaved: odd, since the median counts. */
  readonly rounds: number;
}

export const SIDE_BY_SIDE_FULL_PLAN: SideBySidePlan = { warmupMs: 5_000, windowMs: 2_000, rounds: 3 };
export const SIDE_BY_SIDE_QUICK_PLAN: SideBySidePlan = { warmupMs: 2_000, windowMs: 500, rounds: 3 };

/** Sizes at which growth is measured: as far as a machine with two cores carries them. */
export const VOTERS = [1, 3, 5] as const;
export const LEARNERS = [2, 4, 8, 12] as const;
export const KEY_COUNTS = [10_000, 100_000, 1_000_000] as const;
/** The same for who asks for it: filling it takes minutes, and 3 GB of disk. */
export const KEY_COUNTS_LARGE = [...KEY_COUNTS, 10_000_000] as const;
/** Writes that a restart finds in its log; the embedded store cuts a log of 64 MiB. */
export const LOG_WRITES = [1_000, 10_000, 100_000, 300_000] as const;

/** Openings of a store, of which the median counts: odd. */
export const OPENINGS = 3;
/**
 * Of each operation before a store is filled, in ms: filling a large one would warm the program up longer than filling a small one,
 * which then seemed slower.
 */
export const COMPILE_MS = 3_000;

/** Lengths of one point of a curve. */
export const GROWTH_FULL_PLAN: SideBySidePlan = { warmupMs: 2_000, windowMs: 1_000, rounds: 3 };
export const GROWTH_QUICK_PLAN: SideBySidePlan = { warmupMs: 1_000, windowMs: 300, rounds: 3 };

/** Pause between windows, so that the backlog of one is not measured in the next. */
export const SETTLE_MS = 100;
/** Three etcd nodes on a busy machine elect a leader within this, in ms: some elections. */
export const ETCD_START_MS_MAX = 30_000;
/** A child that has not answered by then hangs: twice the longest task. */
export const CHILD_TIMEOUT_MS = 90_000;

assert(
  IN_FLIGHT_LEVELS.every((level) => level < ECHO_OPERATIONS_PER_MESSAGE || level % ECHO_OPERATIONS_PER_MESSAGE === 0),
  "a level is a whole number of messages",
);
