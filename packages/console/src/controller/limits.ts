// Limits of the cluster controller.

/** Poll interval for a running cluster. Each poll asks every datacenter. */
export const POLL_MS_LIVE = 250;
/** Poll interval on virtual time, where a poll sends no messages and time may run ten times slower. */
export const POLL_MS_SIM = 50;
/** Between two points of the curves over time, in ms. */
export const SAMPLE_MS = 250;

/** How long an operation of the page's clients may take, in ms: an election is over by then. */
export const OPERATION_MS_MAX = 10_000;
/** How long a region is waited for that is asked for its value of the watched key, in ms: none is further from its own clients. */
export const VALUE_MS_MAX = 500;
/** A poll waits this long for those values, then shows the previous ones. */
export const VALUES_WAIT_MS = 10;
/** How long datacenters are waited for that are asked what they remember of a write, in ms: one that is frozen never answers. */
export const TRACE_MS_MAX = 500;

/** After this, a partial trace is published: a region may be partitioned for long. */
export const PARTIAL_TRACE_AFTER_MS = 3_000;
/** Writes that are traced at once; older ones keep their partial trace. */
export const TRACED_WRITES_MAX = 50;

/** Characters of a value that are shown: a page is no place for a document. */
export const SHOWN_CHARACTERS_MAX = 200;
/** Versionstamps of lost writes that are told; the certificate has all. */
export const LOST_SHOWN_MAX = 100;
