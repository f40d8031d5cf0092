// Limits of hosting a script's code.

/** Real time for which virtual time waits for one request or computation. Work that itself waits for virtual time would never end. */
export const REAL_WAIT_MS_MAX = 30_000;

/** The real waits that a report names. One line of a loop is one wait. */
export const REAL_WAITS_SHOWN_MAX = 5;

/** An application's frame may lie below those of an HTTP client or a database driver. */
export const PLACE_FRAMES_MAX = 50;

/** The start of one copy, on the run's clock. It allows for hundreds of sequential writes from another continent. */
export const COPY_START_MS_MAX = 120_000;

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
