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

/** On virtual time, a start also gets this much real time, since it may wait for a socket or a child process. */
export const COPY_START_REAL_MS_MIN = 5_000;

/** A copy that is still starting this long after its last call is taken to await its server or its queue listener. */
export const COPY_IDLE_MS = 1_000;

/** A copy that listens and is idle for this long counts as started. It allows for a short sleep before a module's exports. */
export const COPY_SERVING_IDLE_MS = 3_000;

/** How long app.fetch waits for a server that starts after its module has ended. Less than an operation may take after the load. */
export const SERVER_START_MS_MAX = 25_000;

/** As in fetch(). */
export const REDIRECTS_MAX = 20;

/** The chunks of a response that are kept for a client that does not read them. An endless body would otherwise fill the memory. */
export const RESPONSE_CHUNKS_BUFFERED_MAX = 100_000;

/** The stores that a report names. An application may open one for each user. */
export const STORES_SHOWN_MAX = 10;

/** An assertion's message may hold two whole objects, and a report shows it in one line. */
export const EXCEPTION_TEXT_CHARS_MAX = 500;

/** The virtual time of a call on a private ":memory:" store. If it took none, a loop of such calls would stop the clock. */
export const PRIVATE_CALL_MS = 0.1;

/** How often a broadcast in flight looks whether its link has changed, in ms: longer than any link without a fault takes. */
export const LINK_LOOK_INTERVAL_MS = 250;
