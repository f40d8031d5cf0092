// Bounds and fixed figures of the simulator, each with its unit and reason. What a seed draws lies between figures that
// stand beside the drawing; these here are the same for every run.

/** Virtual minutes of the safety phase of a run unless told otherwise: some tens of faults. */
export const RUN_MINUTES_DEFAULT = 1;
/** A day of virtual time: a run is a story, not a soak. */
export const RUN_MINUTES_MAX = 1440;
/** Seeds of one --seeds range: a night's work. */
export const SEEDS_MAX = 1_000_000;
/** Faults of one plan. */
export const FAULTS_MAX = 2000;

/** After the safety phase, everything healed: within this much virtual time, in ms, the cluster must serve and agree. */
export const LIVENESS_MS_MAX = 90_000;
/** The checkers that inspect whole replicas do so this often, in virtual ms; others see every message. */
export const INSPECTION_INTERVAL_MS = 250;
/** A supervisor starts a process that stopped by itself again after this, in virtual ms. */
export const RESTART_PAUSE_MS = 1000;
/** Events that a failure shows. */
export const LAST_EVENTS_SHOWN = 30;
/** Datacenters of a random topology. */
export const DATACENTERS_MAX = 15;
/** Regions of a random topology. */
export const REGIONS_MAX = 5;
/** Runs that the shrinker may make of one failing seed: at a fifth of a second each two minutes. */
export const SHRINK_RUNS_MAX = 600;

/** Flushes take half to one and a half times their usual time, so that they complete in varying order. */
export const FLUSH_JITTER_SHARE = 0.5;
