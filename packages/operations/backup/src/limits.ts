// Limits and timeouts of records, backups and archives, with units and rationale.

/** The longest record to import: a 64 KiB value in the most verbose typed form, at about 30 bytes per byte. */
export const RECORD_TEXT_BYTES_MAX = 4 * 1024 * 1024;
/** A new store continues above a source up to this epoch. The rest is left for its own restores and failovers. */
export const IMPORT_SOURCE_EPOCH_MAX = 0xf000;
/** An import counts the target's other records up to this number, so that a small import does not scan a large database. */
export const IMPORT_OTHER_RECORDS_MAX = 100_000;
/** The first key parts that a summary lists: more than an application has kinds of record. Ids as first parts are countless. */
export const IMPORT_PREFIXES_MAX = 100;
/** Redirects of one metadata exchange. More than these are taken for a loop. */
export const REMOTE_REDIRECTS_MAX = 10;
/** Of such a server's error message: enough for a few sentences with a link. */
export const REMOTE_MESSAGE_CHARACTERS_MAX = 500;
/** A response of such a server, in bytes: a page of the largest records has 34 MB. */
export const REMOTE_RESPONSE_BYTES_MAX: number = 64 * 1024 * 1024;
/** Attempts at one request to it. Their pauses add up to 46 s, which outlasts a restart. */
export const REMOTE_ATTEMPTS_MAX = 10;
/** The pause before a retry, in ms. It doubles up to the maximum. */
export const REMOTE_RETRY_MS = 250;
export const REMOTE_RETRY_MS_MAX = 10_000;
/** The longest Retry-After that is awaited, in ms. A longer one means a quota, and the import is better resumed later. */
export const REMOTE_RETRY_AFTER_MS_MAX = 300_000;
/** Size of a backup's header: a few hundred bytes of JSON, plus space for long names. */
export const BACKUP_HEADER_BYTES = 4_096;
/**
 * A chunk is about 256 KiB of rows (SNAPSHOT_CHUNK_BYTES of replica), or a single row: a larger size means corruption.
 */
export const BACKUP_CHUNK_BYTES_MAX = 64 * 1024 * 1024;
/** How often the archiver writes a segment, in ms: a commit is restorable within two seconds. */
export const ARCHIVE_INTERVAL_MS = 1_000;
/** The archiver records that a cluster is idle once it has been for this long, in ms. */
export const ARCHIVE_IDLE_AFTER_MS = 5_000;
/** The least time between two such records, in ms: each is a billed request. */
export const ARCHIVE_IDLE_INTERVAL_MS = 60_000;
/** How often the archiver checks that its objects still exist, in ms. */
export const ARCHIVE_CHECK_INTERVAL_MS = 30_000;
/** The archiver's check lists this many objects per interval, in three requests. So a larger archive is listed less often, up to the maximum. */
export const ARCHIVE_CHECK_OBJECTS = 3_000;
export const ARCHIVE_LIST_INTERVAL_MS_MAX = 600_000;
/** How long a stopping archiver may take to store the last commits, in ms: Docker kills it after 10 s. */
export const ARCHIVE_DRAIN_MS_MAX = 9_000;
/** Its poll interval meanwhile, in ms. */
export const ARCHIVE_DRAIN_POLL_MS = 100;
/** Listings by one verification, if a running archiver keeps removing what was listed. */
export const ARCHIVE_VERIFY_PASSES_MAX = 5;
/** The timeout of a call to a node, in ms: a page of the log crosses a continent within it. */
export const ARCHIVE_CALL_MS_MAX = 5_000;
/** Bytes of a base or of merged segments in one object. It bounds the archiver's memory, and no object needs a multipart upload. */
export const ARCHIVE_PART_BYTES: number = 8 * 1024 * 1024;
/** A shorter retention takes effect after the previous one has passed, or after this time, in ms: a mistake is noticed within a week. */
export const ARCHIVE_GRACE_MS_MAX: number = 7 * 24 * 3_600_000;
/** Bases per retention period. A restore replays at most this share of the period's log. */
export const ARCHIVE_BASES_KEPT = 7;
/** The parts of an unfinished base are removed after this time, in ms. Until then another archiver may be writing it. */
export const ARCHIVE_UNFINISHED_MS_MAX: number = 24 * 3_600_000;
/** The pause after a task of the archiver has failed, in ms. It doubles up to the maximum. */
export const ARCHIVE_RETRY_MS = 2_000;
export const ARCHIVE_RETRY_MS_MAX = 30_000;
/** The maximum for a cleanup, which can wait: deletes may be denied for good. */
export const ARCHIVE_CLEANUP_RETRY_MS_MAX = 3_600_000;
/** Objects that are read or removed at once. */
export const ARCHIVE_REQUESTS_IN_FLIGHT = 8;
/** Log after a restore's target that is replayed in memory to reach a digest, in bytes. */
export const ARCHIVE_LOOKAHEAD_BYTES_MAX: number = 64 * 1024 * 1024;
/** An S3 request is retried if no byte arrives for this long, in ms. The timeout doubles with each attempt. */
export const S3_STALL_MS = 5_000;
export const S3_ATTEMPTS = 4;
/** An upload gets extra time at this rate, or at half that of the last slow one. The last attempt allows a part 80 kB/s. */
export const S3_UPLOAD_BYTES_PER_MS = 1_000;
