// The limits of a script's run, and of its parts of the report.

/** How long after the last phase a workload's function may still return, in ms: several calls that each run into their timeout. */
export const FUNCTION_GRACE_MS = 30_000;
/** How long a script's setup or teardown may take, in ms: tens of thousands of calls in sequence within the primary region. */
export const SCRIPT_HOOK_MS_MAX = 300_000;
/** The queues count as drained when no handler has run for this long, in ms: several of the longest round trips. */
export const QUEUE_IDLE_MS = 2_000;
/** The longest backoff that a run waits for if a deliberate delay may have caused the failure, in ms: the last of the default schedule. */
export const JOB_DELAYED_RETRY_MS_MAX = 60_000;
/** Kinds of exception that a report lists per function and region. More would not be read. */
export const EXCEPTION_KINDS_MAX = 10;

/** Targets of redirects that a report lists per function and region. Each request may have its own, as after creating a record. */
export const REDIRECT_TARGETS_MAX = 10;
/** Routes that a report lists. Each adds about 3 kB per region; the less frequent ones share one row. */
export const ROUTES_MAX = 50;
/** The calls of one request whose keys may name its route. A request that makes more repeats a loop. */
export const ROUTE_NAMING_CALLS_MAX = 100;
