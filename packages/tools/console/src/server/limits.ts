// Limits of the console's server.

/** Size of the page's token, in bytes. 16 cannot be guessed. */
export const TOKEN_BYTES = 16;
/** Size of a command: the largest is a hand-written scenario. */
export const COMMAND_BYTES_MAX = 256 * 1024;
/** Of an API request: a 64 KiB value can take megabytes as indented typed JSON. */
export const API_BODY_BYTES_MAX = 8 * 1024 * 1024;

/** Events kept for pages that connect later. A user causes one every few seconds. */
export const EVENTS_KEPT_MAX = 2_000;
/** Samples kept for those pages: ten minutes at four per second. */
export const SAMPLES_KEPT_MAX = 2_400;
/** A page with this many unread bytes is disconnected, and reloads the history when it reconnects. Exceeds a full history. */
export const UNREAD_BYTES_MAX = 32 * 1024 * 1024;

/** How long polling continues after the last page disconnects, in ms, so that a reload leaves no gap. */
export const LINGER_MS = 5_000;
/** Time allowed for in-flight responses at shutdown, in ms. */
export const CLOSE_MS_MAX = 500;
/** Every page receives the id of the one that sent an action. */
export const PAGE_ID_CHARACTERS_MAX = 64;
