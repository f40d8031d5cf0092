// Limits of hosting a script's code.

/** Real time for which virtual time waits for one request or computation. Work that itself waits for virtual time would never end. */
export const REAL_WAIT_MS_MAX = 30_000;

/** After modules are loaded, the runtime needs at most this many iterations of the event loop to evaluate them and settle import(). */
export const IMPORT_ITERATIONS = 4;

/** The real waits that a report names. One line of a loop is one wait. */
export const REAL_WAITS_SHOWN_MAX = 5;

/** An application's frame may lie below those of an HTTP client or a database driver. */
export const PLACE_FRAMES_MAX = 50;

/** The start of one copy, on the run's clock. It allows for hundreds of sequential writes from another continent. */
export const COPY_START_MS_MAX = 120_000;

/** On virtual time, a start also gets this much real time, since it may wait for a socket or a worker. */
export const COPY_START_REAL_MS_MIN = 5_000;

/** A copy that is still starting this long after its last call is taken to await its server or its queue listener. */
export const COPY_IDLE_MS = 1_000;

/** The delays before the retries of a failed cron job, as in Deno. */
export const CRON_BACKOFF_MS: readonly number[] = [100, 1_000, 5_000, 30_000, 60_000];

/** A real timer cannot wait for the next run of a monthly job. */
export const CRON_SLEEP_MS_MAX = 86_400_000;
