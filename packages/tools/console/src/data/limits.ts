// Limits of the Data view.

/** Entries per page, and pending messages listed: a few screens, and about 3 MiB of values at most. */
export const PAGE_ROWS = 50;
/** Length of a value's one-line preview: more than a table cell shows. */
export const PREVIEW_CHARACTERS_MAX = 300;
/** Timeout of one operation. Outlasts an election. */
export const DATA_TIMEOUT_MS = 3_000;
/** Timeout of a queue inspection, which scans the backlog. */
export const QUEUE_TIMEOUT_MS = 10_000;
