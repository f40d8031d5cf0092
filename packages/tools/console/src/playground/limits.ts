// Limits and constants of the playground.

/** Playback speed: cluster time per real time. */
export const SPEED_MIN = 0.1;
export const SPEED_MAX = 50;
/** Frame interval during playback, in ms: one screen refresh. */
export const FRAME_MS = 16;
/** Maximum real time covered by a frame, in ms. On a slow machine, playback slows down and stays smooth. */
export const FRAME_MS_MAX = 32;
/** How far a step searches for the next message arrival, in ms of cluster time. Heartbeats are more frequent. */
export const STEP_MS_MAX = 10_000;

/** Longest recording, in cluster time: replaying 15 minutes takes several seconds. */
export const RECORDING_MS_MAX = 15 * 60_000;
/** Interval of progress updates during a long seek, in ms of real time. */
export const IN_TRANSIT_MS = 250;
/** Length of a URL fragment that browsers and chat applications still accept. */
export const FRAGMENT_CHARACTERS_MAX = 32_000;
/** Decompressed size of a fragment, in bytes: a few hundred actions and a scenario. */
export const MOMENT_BYTES_MAX = 256 * 1024;
