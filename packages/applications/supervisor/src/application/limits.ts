// Timeouts of an application's processes.

/** From SIGINT to SIGKILL. */
export const STOP_TIMEOUT_MS = 3_000;

/** How long to wait for the last output and events of a process that has exited. */
export const DRAIN_TIMEOUT_MS = 1_000;
