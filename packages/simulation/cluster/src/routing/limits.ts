// Limits of an application's timers on virtual time.

/** Real time without progress after which virtual time skips to the application's next timer. Local I/O takes less. */
export const TIMER_SKIP_AFTER_MS = 50;
/**
 * A skip to a distant timer goes in steps: a minute each, or this share of what it has skipped so far. A week then takes about two
 * seconds, while a slow socket costs minutes, and not the day until some cleanup job.
 */
export const TIMER_SKIP_STEP = { msMin: 60_000, share: 0.25 } as const;
