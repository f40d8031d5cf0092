// Limits of the cluster controller.

/** Interval between samples of the time series, in ms. */
export const SAMPLE_MS = 250;
/** A new process that has not answered for this long counts as unresponsive, in ms. A busy machine needs several seconds. */
export const FIRST_ANSWER_MS_MAX = 15_000;

/** Timeout of an operation of the page's clients, in ms. Outlasts an election. */
export const OPERATION_MS_MAX = 10_000;
/** Timeout of reading the watched key in a region, in ms. No region is further than this from its own clients. */
export const VALUE_MS_MAX = 500;
/** Timeout of fetching a write's trace from a datacenter, in ms. A paused one never responds. */
export const TRACE_MS_MAX = 500;

/** Writes that are traced at once; older ones keep their partial trace. */
export const TRACED_WRITES_MAX = 50;

/** Characters of a value that are shown; the rest is truncated. */
export const SHOWN_CHARACTERS_MAX = 200;
/** Versionstamps of lost writes that are published. The lost-write certificate has all of them. */
export const LOST_SHOWN_MAX = 100;

/** Samples of the commit index that are kept for a lagging region: over an hour of steady writes. Later entries count as younger. */
export const BACKLOG_COMMITS_MAX = 16_384;
/** One round of operations per region and sample. It ends by itself, since its page may be closed. */
export const LIGHT_TRAFFIC = { everyMs: SAMPLE_MS, durationMs: 60_000 } as const;
