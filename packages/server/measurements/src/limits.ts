// Limits of a replica's measurements.

/**
 * Distinct key prefixes per client region. An application has a few record kinds, and a histogram takes about 100 kB.
 */
export const KEY_PREFIXES_MAX = 32;
/** Maximum groups per audit: record kinds × regions × call sites. A staleness histogram takes about 100 kB. */
export const AUDIT_GROUPS_MAX = 500;
/**
 * Recent responses that a node records during an audit, about 200 bytes each. At 1,000 per second this exceeds a
 * region's lag.
 */
export const AUDIT_RESPONSES_MAX = 20_000;
/**
 * Versions missed by such clients' stale reads, kept for comparison with other nodes' responses. About 200 bytes each,
 * in memory and on the wire.
 */
export const AUDIT_OPEN_VERSIONS_MAX = 20_000;
/** Maximum characters of a key or of a group's prefixes in an audit. Longer text is truncated. */
export const AUDIT_KEY_TEXT_LENGTH_MAX = 200;

/** Events kept since the last reset. A failover produces about ten per replica, and a flapping link one per second. */
export const EVENTS_KEPT_MAX = 1_000;
/** Entries whose step times are kept: the last eight seconds at 1,000 per second, in 400 kB. */
export const ENTRY_TRACES_KEPT = 8_192;

/** Eventual reads awaiting a verdict. Beyond this the oldest are left undecided. */
export const STALE_READS_PENDING_MAX = 200_000;
/** Maximum newer versions counted per stale read. */
export const STALE_READ_VERSIONS_MAX = 1000;
/** Missed versions listed in a verdict when the reader's responses are recorded elsewhere, 100 bytes each. */
export const STALE_READ_VERSIONS_KEPT_MAX = 100;

/** The approximate memory of one record of a journal, or of one key in it, without the key's bytes. */
export const JOURNAL_RECORD_BYTES = 100;
/** A journal whose reader is slow or gone is discarded at this size: several seconds of the highest load. */
export const JOURNAL_BYTES_MAX = 64 * 1024 * 1024;
/** The size of a journal before its first reader: 20,000 records, for the seconds until a scenario reconnects to a restarted node. */
export const JOURNAL_UNREAD_BYTES_MAX = 2 * 1024 * 1024;
/** One response: short enough to encode without delaying the operations that are being measured. */
export const JOURNAL_PAGE_BYTES = 256 * 1024;

/** Between two samples of a process's scheduling delay, in ms: a 20 s run then has enough for a p99. */
export const SCHEDULING_SAMPLE_INTERVAL_MS = 50;

/** When runs and `doctor` call this machine's drive slow. */
export const DRIVE = {
  /** This quantile of the flushes counts. The others may have waited for a CPU, which is not the drive's fault. */
  quickShare: 0.1,
  /** Fewer may all have waited. */
  flushesMin: 5,
  /** At this duration, the demo's seven datacenters keep one drive busy for half of the time. */
  slowFlushMsMin: 3,
} as const;
/** A slow drive completes fewer flushes between two observations of a run. */
export const FLUSH_TIMES_KEPT = 100;
