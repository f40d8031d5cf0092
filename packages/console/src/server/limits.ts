// Limits of the console's server.

/** Where it listens if nobody else does: the same address each time can be forwarded from another machine. */
export const CONSOLE_PORT_DEFAULT = 7_700;
/** Of the token that the page shows, in bytes: nobody guesses 16. */
export const TOKEN_BYTES = 16;
/** Size of a command: the largest is a hand-written scenario. */
export const COMMAND_BYTES_MAX = 256 * 1024;
/** Of an API request: a 64 KiB value can take megabytes as indented typed JSON. */
export const API_BODY_BYTES_MAX = 8 * 1024 * 1024;
/** Characters of a key or a value that is typed into the page: a value may have 64 KiB. */
export const TYPED_CHARACTERS_MAX = 65_536;

/** What a page that comes later is told of the time before: the last events, of which a person makes one every few seconds. */
export const EVENTS_KEPT_MAX = 2_000;
/** And the last points of its curves: ten minutes at four a second. */
export const SAMPLES_KEPT_MAX = 2_400;
/** A page with this many unread bytes is disconnected, and reloads the history when it reconnects. Exceeds a full history. */
export const UNREAD_BYTES_MAX = 32 * 1024 * 1024;

/** How long the cluster is watched after the last page has gone, in ms: a page that is loaded again continues where it was. */
export const LINGER_MS = 5_000;
/** What is still on its way to pages when the console ends may take so long, in ms. */
export const CLOSE_MS_MAX = 500;
