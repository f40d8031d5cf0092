// Limits and timeouts of a search for races.

/** One run takes milliseconds, or 2 s if it is stuck. A process that is silent for this long is in a synchronous loop. */
export const RACES_SILENCE_MS_MAX = 30_000;

/** The longest silence while an application loads, which may include downloads and compiling. It gives up by itself after a minute. */
export const RACES_LOAD_SILENCE_MS_MAX = 90_000;

/** Characters of that process's stderr that are kept, to explain a crash. */
export const RACES_STDERR_CHARS_MAX = 2_000;

/** The time budget for the pairs of a recording. */
export const RACES_TIME_MS_DEFAULT = 60_000;

/** The largest recording that is read: above what the limits of a recording allow. */
export const RECORDING_FILE_BYTES_MAX: number = 256 * 1024 * 1024;
