// Limits and constants of the simulator, each with its unit and reason. They apply to every run; the ranges that a seed
// draws from are next to the code that draws.

/** Default length of the safety phase, in virtual minutes: a few dozen faults. */
export const RUN_MINUTES_DEFAULT = 1;
/** A day of virtual time: a run is not a soak test. */
export const RUN_MINUTES_MAX = 1440;
/** Seeds in one --seeds range: an overnight run. */
export const SEEDS_MAX = 1_000_000;
/** Faults of one plan. */
export const FAULTS_MAX = 2000;

/** Once all faults are healed, the cluster must serve and converge within this much virtual time, in ms. */
export const LIVENESS_MS_MAX = 90_000;
/** The checkers that inspect whole replicas do so this often, in virtual ms; others see every message. */
export const INSPECTION_INTERVAL_MS = 250;
/** Delay before the supervisor restarts a process that exited, in virtual ms. */
export const RESTART_PAUSE_MS = 1000;
/** Events that a failure shows. */
export const LAST_EVENTS_SHOWN = 30;
/** Datacenters of a random topology. */
export const DATACENTERS_MAX = 15;
/** Regions of a random topology. */
export const REGIONS_MAX = 5;
/** Runs that the shrinker may spend on one failing seed: two minutes at 0.2 s each. */
export const SHRINK_RUNS_MAX = 600;

/** Flushes take half to one and a half times their usual time, so that they complete in varying order. */
export const FLUSH_JITTER_SHARE = 0.5;
