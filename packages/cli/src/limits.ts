// Every bound of the command line, with its unit and its reason.

/** How often `status --watch` looks again: a second's writes make a percentile, and a person follows. */
export const STATUS_WATCH_INTERVAL_MS = 1_000;
/** How long a report of an audit waits for the last verdicts: commits that are on their way to a far region take less. */
export const AUDIT_VERDICTS_MS_MAX = 5_000;
/** How often it looks meanwhile. */
export const AUDIT_POLL_INTERVAL_MS = 100;
/** A node that began this much later than the first was not told with the others: it has started again since. */
export const AUDIT_LATE_START_MS = 2_000;
export const AUDIT_PREFIX_PARTS_DEFAULT = 1;
/** As protocol bounds it. Here, so that help needs no connection. */
export const AUDIT_PREFIX_PARTS_MAX = 8;
/** A day, in ms: nothing that is audited is older. */
export const AUDIT_MIN_AGE_MS_MAX = 86_400_000;
/** Per node; the report prints fewer. */
export const AUDIT_EXAMPLES_DEFAULT = 100;
export const AUDIT_EXAMPLES_SHOWN_MAX = 10;
/** How often the view of a run is redrawn: as fast as an eye follows, and no work for the machine that is measured. */
export const REDRAW_INTERVAL_MS = 200;
/** Where the view of a run is a log, a line a second is all that anybody reads. */
export const PLAIN_LINE_INTERVAL_MS = 1_000;
/** get, set, delete and list give up after this long unless --timeout says otherwise. */
export const OPERATION_TIMEOUT_MS = 5_000;
export const OPERATION_TIMEOUT_MS_MAX = 600_000;
/** Launchers, npm and the terminal each pass a Ctrl-C on: copies that arrive within this time are one request. */
export const INTERRUPT_REPEAT_MS = 500;
/** `up | head` is done with the table after this, in ms: what is printed next finds nobody, and ends the command. */
export const READER_PAUSE_MS = 250;
/** Of TCP. */
export const PORT_MAX = 65_535;
/** Entries that `list` prints when no --limit is given: a terminal, not an export. */
export const LIST_LIMIT_DEFAULT = 100;
export const LIST_LIMIT_MAX = 1_000_000;
/** Levels of a value that are shown to people: more than anybody reads, and far fewer than the stack has space for. */
export const SHOWN_DEPTH_MAX = 100;
/** A shorter lease expires between two of its renewals on a busy machine; a longer one is an outage by itself (as in node). */
export const REGION_LEASE_MS_MIN = 500;
export const REGION_LEASE_MS_MAX = 60_000;
/** How far behind eventual reads are held on purpose (as in replica): a bound of a millisecond shows nothing, one of a minute all. */
export const ADVERSARY_BOUND_MS_MIN = 1;
export const ADVERSARY_BOUND_MS_MAX = 60_000;
/** Long enough for a program that reads right after it wrote, short enough for a person who waits. */
export const ADVERSARY_BOUND_MS_DEFAULT = 2_000;
/** Less would have every datacenter that pauses for a moment take a snapshot (as in node). */
export const LOG_KEPT_BYTES_MIN = 65_536;
/** Lost keys that a failover names: what fits a line or two; --json has all. */
export const LOST_KEYS_SHOWN_MAX = 5;
/** Commands of a branch that `branch show` prints when no --limit is given. */
export const BRANCH_LIMIT_DEFAULT = 100;
export const BRANCH_LIMIT_MAX = 1_000_000;

/** The longest record that is brought in: 64 KiB of a value in the most wordy of the typed forms, some 30 bytes for each of them. */
export const RECORD_TEXT_BYTES_MAX = 4 * 1024 * 1024;
/** A record that is brought in expires no earlier than in March 1973, in ms since 1970: what is less was written in seconds. */
export const EXPIRE_AT_MS_MIN = 100_000_000_000;
/** Records that an export reads at once: each read is one snapshot. */
export const EXPORT_BATCH_RECORDS = 500;
/** Records that an import writes at once; Deno's limits of bytes hold beside it. */
export const IMPORT_BATCH_RECORDS = 500;
/** How often an import notes how far it is: what was written after that is written again by --resume. */
export const IMPORT_POSITION_INTERVAL_MS = 500;
/** One read or write of an export or import: a leader may have to be elected meanwhile, several times. */
export const TRANSFER_TIMEOUT_MS = 30_000;

/** The header of a backup: a few hundred bytes of JSON, and room for long names. */
export const BACKUP_HEADER_BYTES = 4_096;
/** A chunk is about 256 KiB of rows (SNAPSHOT_CHUNK_BYTES of replica), or one row of any size: what says more is damaged. */
export const BACKUP_CHUNK_BYTES_MAX = 64 * 1024 * 1024;

/** How long `listen` lets the leader wait for a message before it asks again. */
export const LISTEN_POLL_MS = 20_000;
/** Pause before a listener asks again that could not be served, in ms: a few questions per election. */
export const LISTEN_PAUSE_MS = 500;

/** `sim --shrink` ends after this, in ms, with what it has: as long as somebody waits and watches a line. */
export const SHRINK_MS_MAX = 120_000;

/** Workers of `sim --jobs`. Each has its own heap, so a typo must not start thousands. */
export const SIM_JOBS_MAX = 256;

/** Progress lines of `sim --seeds` when stderr is not a terminal: enough to follow, few enough for a CI log. */
export const SIM_PROGRESS_LINES = 20;

/** Lines that the shell remembers for the next one. */
export const SHELL_HISTORY_LINES_MAX = 1_000;
/** Keys that are looked at to complete one: more would not fit a screen. */
export const COMPLETION_KEYS_MAX = 100;
/** Who presses Tab does not wait longer. */
export const COMPLETION_TIMEOUT_MS = 1_000;

/** A flush slower than this makes every durable write slow: doctor warns. */
export const FSYNC_SLOW_MS = 50;
/** Seven node processes take about this much at rest, with space for their LMDB maps. */
export const MEMORY_NEEDED_BYTES = 1_500_000_000;

export const DAY_MS: number = 24 * 60 * 60 * 1000;
/** Days for which a certificate or a token may be made: Apple's clients refuse a certificate of more. */
export const VALID_DAYS_MAX = 825;
/** Of a development authority, in ms: it outlasts several renewals of its certificates. */
export const AUTHORITY_VALID_MS: number = 3650 * DAY_MS;
/** A certificate is valid from so long before it was made, in ms: the clock of another host may be behind. */
export const CERTIFICATE_BACKDATED_MS: number = 60 * 60 * 1000;
/** How long a change of the tokens is waited for at each datacenter, in ms: many round trips of the longest link. */
export const TOKEN_SPREAD_MS_MAX = 5_000;

/** How long the doctor waits for a port, or for the pings of a link, in ms: many round trips across any ocean. */
export const DOCTOR_TIMEOUT_MS = 5_000;
/** Pings on each link: enough for a median. */
export const DOCTOR_LINK_SAMPLES = 3;
/** A certificate that ends sooner is worth a warning, in days: time to renew it after a holiday. */
export const CERTIFICATE_DAYS_MIN = 21;
/** State that is older is worth a warning, in ms: no distance explains it. */
export const DOCTOR_AGE_MS_MAX = 5_000;
/** Wall clocks that are further apart are worth a warning, in ms: NTP keeps them ten times closer. */
export const CLOCK_SKEW_MS_MAX = 500;

/** Messages that `kvorum queue` lists unless told otherwise: one screen. */
export const QUEUE_LISTED_DEFAULT = 20;

/** How often the process of `kvorum races` reports progress. */
export const RACES_PROGRESS_INTERVAL_MS = 100;
/** One run takes milliseconds, or 2 s if it is stuck. A process that is silent for this long is in a synchronous loop. */
export const RACES_SILENCE_MS_MAX = 30_000;
/** Characters of that process's stderr that are kept, to explain a crash. */
export const RACES_STDERR_CHARS_MAX = 2_000;

/**
 * A restore skips up to this share of the log indexes that are left, at first 2^42. Two restores of a million entries each then overlap with
 * a probability below one in a million, and a chain of a thousand restores leaves 10^11 indexes.
 */
export const RESTORE_SKIP_SHARE = 1 / 64;

/** A profile.json lists up to 20,000 calls of about 1 kB each when indented. */
export const PROFILE_BYTES_MAX = 64 * 1024 * 1024;
