// Limits of an application's timers on virtual time.

/** Real time without progress after which virtual time skips to the application's next timer. Local I/O takes less. */
export const TIMER_SKIP_AFTER_MS = 50;
