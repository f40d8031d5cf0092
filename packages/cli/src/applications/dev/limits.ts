// Defaults and output limits of `kvorum dev`.

/** Relative to the project. It only names the real directory, which is outside the tree that the application watches. */
export const DATA_DIRECTORY_DEFAULT = ".kvorum/dev";

/** Requests printed per second. A load test would otherwise be slowed down by the terminal. */
export const REQUEST_LINES_PER_SECOND_MAX = 50;

/** How long a copy's line of output waits for the same line from the other copies, and how many lines wait at most. */
export const LINE_WAIT_MS = 1_000;
export const WAITING_LINES_MAX = 500;
