// Limits of the Data view.

/** Length of a value's one-line preview: more than a table cell shows. */
export const PREVIEW_CHARACTERS_MAX = 300;
/** Timeout of one operation. Outlasts an election. */
export const DATA_TIMEOUT_MS = 3_000;
/** Timeout of a queue inspection, which scans the backlog. */
export const QUEUE_TIMEOUT_MS = 10_000;
