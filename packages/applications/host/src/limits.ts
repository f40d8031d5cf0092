// Limits of an application on virtual time.

/** A longer delay counts as 1 ms, as in Node and Deno. */
export const TIMER_DELAY_MS_MAX = 2 ** 31 - 1;

/** A chunk of a file's stream, as in Deno. */
export const FILE_CHUNK_BYTES = 64 * 1024;

/**
 * Real time for which a test or a search waits for a `fetch`. Its server may be a mock that never answers, to test a timeout, and
 * test runners give up after 5 s.
 */
export const FETCH_WAIT_MS_MAX = 2_000;

/** A real timer cannot wait for the next run of a monthly job. */
export const CRON_SLEEP_MS_MAX = 86_400_000;

/** Real time for which a worker may compute before the clock continues. It may be in an endless loop that a timeout should end. */
export const WORKER_WAIT_MS_MAX = 20_000;

/** Real time for which an idle worker may still answer a message, as after a short sleep. Test runners give up after 5 s. */
export const WORKER_ANSWER_MS_MAX = 1_000;

/** Real time after which a worker that does not listen for messages counts as loaded. */
export const WORKER_START_MS_MAX = 2_000;
