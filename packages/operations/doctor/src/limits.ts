// The thresholds of `kvorum doctor`, with their reasons.
export const DAY_MS: number = 24 * 60 * 60 * 1000;
/** The doctor's timeout for a port or a link's pings, in ms: many intercontinental round trips. */
export const DOCTOR_TIMEOUT_MS = 5_000;
/** Warn if a replica's state is older, in ms: no network latency explains that. */
export const DOCTOR_AGE_MS_MAX = 5_000;
/** Warn if wall clocks differ by more, in ms: NTP keeps them ten times closer. */
export const CLOCK_SKEW_MS_MAX = 500;
/** `doctor` fails if the newest restorable point is older, in ms. That of an idle cluster advances once a minute. */
export const ARCHIVE_AGE_MS_MAX = 75_000;
/** `doctor` also fails if an archiver has not reported for this long, in ms: enough for a restart. */
export const ARCHIVE_SILENCE_MS_MAX = 60_000;
