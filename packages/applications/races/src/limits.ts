// Bounds and defaults of the search.

/** Outcomes of one schedule, and of each serial order, that are compared if the application's memory affects them. A value with two states then separates them by chance once in 30,000 times. */
export const MEMORY_SAMPLES = 8;
/** Stack frames that are searched for the function that made a decision, and that tell one source of random values from another. */
export const STACK_FRAMES_MAX = 48;
/** Pinned random values between two commits. Later ones vary, so that a loop that draws until it has distinct values ends. */
export const PINNED_DRAWS_MAX = 500;
/** Schedules that wait to be run, about 100 bytes each. */
export const FRONTIER_SCHEDULES_MAX = 20_000;
/** Snapshots that the runs of a search share. The cache is emptied when it is full. */
export const CACHE_BYTES_MAX = 16_000_000;
/** The heap that a snapshot takes beyond its command, roughly. */
export const SNAPSHOT_OVERHEAD_BYTES = 4_000;
/** Cached commands per snapshot: they are searched linearly. */
export const CACHE_SUCCESSORS_MAX = 32;
/** Runs spent on shrinking one failure. */
export const SHRINK_RUNS_MAX = 300;
/** Schedules that are shrunk for one mistake in one pair. The limit is not per pair, so that a frequent race cannot hide a rare one. */
export const MISTAKE_EXAMPLES_MAX = 4;

/** After this many steps a run becomes fair: calls are answered in order, with the newest state. */
export const CHOICE_STEPS_MAX = 1_000;
/** An actor that makes the same call this often without any write is polling, and the run becomes fair as well. */
export const REPEATS_MAX = 100;
/** A run with more steps is an endless loop. */
export const STEPS_MAX = 5_000;
/** The same for calls outside together(), which may load a large fixture. */
export const IMMEDIATE_CALLS_MAX = 200_000;
/** Loading a module may include downloading its dependencies. */
export const LOAD_TIMEOUT_MS = 60_000;
/** Repetitions of a run that discovered real asynchronous work. One is enough unless that work is conditional. */
export const RUN_ATTEMPTS_MAX = 5;

/** Where virtual time starts: fixed, so that a replay sees the same dates. */
export const START_WALL_MS = Date.UTC(2026, 0, 1, 12);
/** How far a repetition moves the clock, to find the results that depend on it. */
export const CLOCK_SHIFT_MS = 86_400_000;
/** The same in a replay: enough to change a time in seconds, and too little to expire a recorded session. */
export const REPLAY_CLOCK_SHIFT_MS = 2_003;
/** How long a call may stay in flight while timers fire. Longer timeouts and leases do not expire during one call. */
export const CALL_DELAY_MS_MAX = 1_000;
/** How long together() waits for delayed messages after its actors have finished: the default backoff schedule takes 96 s. */
export const QUEUE_DRAIN_MS = 120_000;
/** A timer with a longer delay does not fire after its request's response. */
export const LATE_TIMER_DELAY_MS_MAX = 120_000;
/** Timers that fire after one request's response. An interval never ends by itself. */
export const LATE_TIMERS_MAX = 10;
/** How long later replays of a request wait for calls after its response: this, plus a multiple of the longest wait of the first. */
export const LATE_WAIT_MS_MIN = 200;
/** Commits that a failover may lose. */
export const LOST_COMMITS_MAX = 3;

/** Pairs of recorded requests per pair of routes. Further ones take the same path through the code. */
export const PAIRS_PER_ROUTES_MAX = 2;
/** The same for pairs that differ from those in a status, or in the number of keys that they share. */
export const DISTINCT_PAIRS_PER_ROUTES_MAX = 8;
/** A key that more routes use, if they are also most routes, is common: typically a rate limiter's or a session's. */
export const RARE_KEY_ROUTES_MAX = 4;
/** A pair that takes longer for one run, as when it hashes a password, is searched after the quicker ones. */
export const QUICK_PAIR_MS_MAX = 100;
/** The first replay of each request precedes the time of the pairs, and takes at most this fraction of it. */
export const FIRST_REPLAYS_TIME_FRACTION_MAX = 0.5;
/** The newest recorded commits that get a snapshot each. Earlier ones have one per request. Every run copies the list. */
export const RECORDED_SNAPSHOTS_MAX = 2_000;
/** Writes to the keys of one read that it is made to miss, before its request and after it: half are the first, half the last. */
export const MISSED_WRITES_MAX = 8;
/** Calls of one line that are made to fail in one request: the first ones, and the last. The others of a loop have the same effects. */
export const FAILED_CALLS_PER_LINE_MAX = 3;
/** Later calls that fail in a partition. It then heals, so that a retry loop without a limit ends. */
export const PARTITION_CALLS_MAX = 20;
/** Of the commits that recreate recorded data: within the limits of one commit's keys and mutations. */
export const RECORDED_BATCH_BYTES_MAX = 80_000;
export const RECORDED_BATCH_MUTATIONS_MAX = 500;
/** Real time without progress after which a replayed request waits for another one: this, plus a multiple of its time alone. */
export const REPLAY_STUCK_AFTER_MS_MIN = 3_000;
export const REPLAY_STUCK_FACTOR = 5;

/** Rows of a printed schedule, and characters of a value in it. */
export const TRACE_ROWS_MAX = 60;
export const TRACE_VALUE_CHARS_MAX = 48;
/** Steps that the diagnosis looks at: its rules take cubic time. */
export const DIAGNOSIS_STEPS_MAX = 400;

/** Lines of one section about what was not checked. More would push the findings off a terminal. */
export const GAPS_SHOWN_MAX = 12;
