// Limits and constants of the playground.

/** Moments are whole fractions of a ms: their sums and differences are exact, and so is coming back to one. */
export const MOMENTS_PER_MS = 1024;
/** Cluster time over time of day. */
export const SPEED_MIN = 0.1;
export const SPEED_MAX = 50;
/** Between two pictures while time runs, in ms: a screen's. */
export const FRAME_MS = 16;
/** So much time of day is made up for at most, in ms: where the machine does not keep up, time passes more slowly and the picture stays smooth. */
export const FRAME_MS_MAX = 32;
/** How far a step looks for a message that arrives, in ms of the cluster: heartbeats are more frequent. */
export const STEP_MS_MAX = 10_000;

/** Longest recording, in cluster time: replaying 15 minutes takes several seconds. */
export const RECORDING_MS_MAX = 15 * 60_000;
/** Real time allowed for a seek. A replay that takes longer stops where it is. */
export const JUMP_MS_MAX = 20_000;
/** Of what the map showed a picture is remembered for each so many ms of the cluster: a quarter of an hour takes some MB. */
export const REMEMBERED_EVERY_MS = 250;
/** On a long way to a moment one is told so often how far it is, in ms of the day. */
export const ON_THE_WAY_MS = 250;
/** Characters of a fragment, which browsers and chats still pass on. */
export const FRAGMENT_CHARACTERS_MAX = 32_000;
/** What a fragment may unfold to, in bytes: a few hundred acts and a scenario. */
export const MOMENT_BYTES_MAX = 256 * 1024;
export const ACTIONS_MAX = 1_000;
export const SCENARIO_CHARACTERS_MAX = 20_000;
/** Of a key, a value or a name in a link: what people type. */
export const TEXT_CHARACTERS_MAX = 2_000;
