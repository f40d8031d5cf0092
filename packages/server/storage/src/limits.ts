// Hard bounds of the stores, with their unit and reason.
import { assert } from "@kvorum/base";

/** Two changes of a directory within this time, in ms, may leave it with the same timestamp. FAT has the coarsest ones. */
export const FILE_TIME_RESOLUTION_MS_MAX = 2_000;

/**
 * LMDB's page size, in bytes. The platform default of 4096 allows keys of up to 1978 bytes, and 8192 up to 4026
 * (measured).
 */
export const PAGE_SIZE_BYTES = 8192;
/** The longest key that LMDB accepts at this page size, in bytes (measured). */
const LMDB_KEY_SIZE_BYTES_MAX = 4026;
/** In bytes. A Deno KV key is at most 2070; the rest is for range bounds and the state machine's prefixes. */
export const KEY_SIZE_BYTES_MAX = 2600;
/** Entries whose checksums are verified when a log is opened: more than a group of appends ever holds, read in a few ms. */
export const TAIL_VERIFIED_ENTRIES = 1024;
/**
 * Log segment size, in bytes. Small enough that compaction frees space promptly and recovery can hold one file in
 * memory; large enough that rollover, with two extra flushes, is rare.
 */
export const LOG_FILE_BYTES: number = 16 * 1024 * 1024;
/** What a power failure can destroy at once: the largest physical sector of common disks, and the page size of their file systems. */
export const BLOCK_BYTES = 4096;
/** Batch size for migrating an LMDB log to files, in bytes: fits in memory and amortizes flushes. */
export const MOVED_BYTES: number = 4 * 1024 * 1024;
/** Bytes preallocated in a log file: enough for a thousand small groups, so that few flushes grow the file. */
export const LOG_PREALLOCATED_BYTES: number = 256 * 1024;
/** Groups of at least this size skip preallocation: few would fit, and their bytes would be written twice. */
export const SMALL_GROUP_BYTES: number = LOG_PREALLOCATED_BYTES / 8;
/**
 * Flushes faster than this, in ms, run on the event loop. A thread handoff would add about 50%, and the stall is no
 * longer than a busy loop iteration.
 */
export const QUICK_FLUSH_MS_MAX = 5;
/** The share of time for which a disk that stalls again and again may block the event loop. */
export const BLOCKED_SHARE_MAX = 0.2;
/** How long state transactions wait to share a commit, in ms. A killed process replays this much. */
export const JOINED_MS_MAX = 250;
/** Stores that keep a transaction open at once. On macOS a process can hold ten LMDB locks (kern.sysv.semume), in all its threads. */
export const JOINED_STORES_MAX = 4;
/** Row bytes that trigger an immediate commit: a few thousand small rows, each of which may pin a page in memory. */
export const JOINED_BYTES_MAX: number = 256 * 1024;
/** Snapshots that are open at once, for replicas and backups. Each takes one of LMDB's 126 readers. */
export const STATE_SNAPSHOTS_MAX = 16;
/** While a snapshot is open, the file may grow by this share of the disk's spare space: its checkpoint needs as much again. */
export const SNAPSHOT_GROWTH_SHARE: number = 1 / 4;
/** An open snapshot of a changing state is closed at this age, in ms: a day, for 8 GB over a link of 100 kB/s. */
export const SNAPSHOT_AGE_MS_MAX = 86_400_000;
/** A checkpoint is flushed after this many bytes, which bounds how long a log flush waits behind it: 40 ms at 200 MB/s. */
export const COPY_STEP_BYTES: number = 8 * 1024 * 1024;
/** The state's file is flushed after this many bytes of rows. Four copy steps, since each flush also writes its preallocated zeros. */
export const BACKGROUND_FLUSH_BYTES: number = 4 * COPY_STEP_BYTES;
/** Rows that a scrub or a rewrite reads in one step, in bytes: a few milliseconds. */
export const SCAN_STEP_BYTES: number = 256 * 1024;
/**
 * Bytes of free pages that trigger a rewrite of the state, if they are also half of its file. Less is not worth a copy.
 */
export const REWRITE_FREE_BYTES_MIN: number = 32 * 1024 * 1024;
/** Changes that a frozen state holds in memory before writes are refused, in bytes. */
export const FROZEN_BYTES_MAX: number = 16 * 1024 * 1024;
/**
 * A failed write with fewer free bytes than this is reported as a full disk, since LMDB reports a short write as EIO.
 */
export const DISK_FULL_FREE_BYTES_MAX = 1 << 20;
/**
 * How long opening a data directory waits for its lock, in ms. A killed process keeps the lock until the kernel has unmapped its
 * memory, which can be after a supervisor has started the next one.
 */
export const LOCK_WAIT_MS = 2_000;
/** Attempts to acquire the lock of a data directory under contention. */
export const LOCK_ATTEMPTS_MAX = 8;
/** Random backoff between attempts, in ms: much longer than one attempt. */
export const LOCK_BACKOFF_MS_MAX = 50;
/** Unrelated file systems share the inode numbers up to this one: a root has 1 or 2, and 256 on Btrfs. */
export const RESERVED_INODE_MAX = 256;
/** Children or records per node of the memory store's tree: small copies per write, a depth of 4 at 10^6 records. */
export const TREE_NODE_ITEMS_MAX = 32;

assert(
  KEY_SIZE_BYTES_MAX < LMDB_KEY_SIZE_BYTES_MAX,
  "LMDB must take every key that the stores accept, and a bound past it",
);
assert(TREE_NODE_ITEMS_MAX >= 4, "a tree node must be splittable into two of at least two items");

/** The largest injected flush delay, in ms. Beyond several election timeouts a disk is effectively dead. */
export const FLUSH_DELAY_MS_MAX = 10_000;

/**
 * Bounds of that margin, in bytes: at least the largest entry, and at most the space that a follower's 8 MiB window
 * uses in log and state.
 */
export const MARGIN_BYTES_MIN: number = 1024 * 1024;
export const MARGIN_BYTES_MAX: number = 64 * 1024 * 1024;
/** Approximate disk bytes per entry byte: one in the log, and two in the state's half-full pages. */
export const DISK_BYTES_PER_ENTRY_BYTE = 3;
/**
 * Free space is also polled after this many entry bytes: one system call per thousand small writes, well within the
 * minimum margin.
 */
export const SPACE_CHECK_BYTES: number = 256 * 1024;
/** Ballast size, in bytes: written in a millisecond, and enough for a quiet store's writes between two polls. */
export const BALLAST_BYTES: number = 1024 * 1024;
/**
 * The ballast's release step, in bytes: a few blocks on any file system, enough for a restart's lock and state.json.
 */
export const BALLAST_STEP_BYTES: number = 32 * 1024;
/** Ballast bytes withheld from large writes: enough for several restarts and their elections. */
export const BALLAST_KEPT_BYTES: number = 8 * BALLAST_STEP_BYTES;
/** Bytes of zeros per write: enough to amortize the system call. */
export const PAD_WRITE_BYTES: number = 1024 * 1024;
/** Zeros preallocated in the state's file, in bytes: at least a few small commits, at most a few ms of writing. */
export const SPARE_BYTES_MIN: number = 512 * 1024;
export const SPARE_BYTES_MAX: number = 8 * 1024 * 1024;
/** Twice the size of a new LMDB environment with its lock file and empty tables, in bytes. */
export const NEW_ENVIRONMENT_BYTES: number = 256 * 1024;

/** The margin of a memory disk: a few seconds of a simulation's writes. */
export const MEMORY_MARGIN_BYTES: number = 8 * 1024;
/** The ballast of a simulated disk: a few votes and small entries, so that simulations also exhaust it. */
export const MEMORY_BALLAST_BYTES = 512;
/** The size charged on a memory disk for a state row, or for a log append without its entries. */
export const MEMORY_RECORD_BYTES = 64;

/** Each watcher of a holder record is a process, so a thread with a store for each of many tenants has them only for the first. */
export const EXIT_WATCHERS_MAX = 16;
