// The limits of a sampled run, with units and reasons.

/**
 * What the windows of a run simulate together: about half a minute of CPU time, and well under 1 GB of memory. `plannedOperations` includes
 * the reads that are not sampled, which cost far less than a simulated operation, but not nothing.
 */
export const SAMPLE_BUDGET = {
  operations: 50_000,
  plannedOperations: 5_000_000,
  valueBytes: 36e6,
  durationMs: 3_600_000,
} as const;
/** Simulated reads per second, per region and kind. Eventual reads do not affect each other; the others share messages. */
export const READS_PER_SECOND_MAX = { eventual: 200, other: 1_000 } as const;

/** A block is long enough for this many operations, within these durations. */
export const BLOCK = { operations: 1_000, durationMsMin: 100, durationMsMax: 500 } as const;
/** With fewer blocks, a window gives no estimate of its own variance. */
export const WINDOW_BLOCKS_MIN = 4;
/** The windows of a run with constant rates. */
export const WINDOWS_AT_CONSTANT_RATE = 12;
/** A load needs a window of its own if every window of its period differs by more than this share of some workload's peak rate. */
export const LOAD_DISTANCE_MAX = 0.1;
/**
 * Further windows for levels of load and for changes of backlogs: per run, and for each fault or phase. One ramp has about ten levels,
 * and one backlog takes about ten windows from its beginning to its end. The operations that an overload leaves take as long to drain.
 */
export const EXTRA_WINDOWS = {
  load: { perRun: 20, perPeriod: 4 },
  backlog: { perRun: 12, perPeriod: 8 },
  overload: { perRun: 60, perPeriod: 10 },
} as const;
/** A rate above this multiple of the mean is a spike. A window takes at most this multiple of its share of the operations. */
export const SPIKE_RATE_FACTOR = 2;
/**
 * The parts of a run whose load counts as constant. Within one, a rate changes by at most this share of its peak. Every estimate visits
 * each of them, so their number is limited: to two per minute of a week.
 */
export const LOAD_PARTS = { changeMax: 0.05, countMax: 20_160 } as const;

/** The time from a change of rate to a window, in ms: the longest round trip. */
export const LEAD_IN_MS = 500;
/** How long a queue message can occupy a handler beyond its handling, in ms: the longest round trip, to take it and to finish it. */
export const DELIVERY_ROUND_TRIPS_MS: number = 2 * LEAD_IN_MS;
/** The time from a fault or a change of leader to a window, in ms: an operation's timeout, and an election. */
export const FAULT_SETTLE_MS = 7_000;
/** Elections that continue for longer after a fault, in ms, are its steady state. */
export const FAULT_EFFECT_MS_MAX = 30_000;

/** How long the queue of a CPU, a disk or a link is given to drain after an overload, in simulated ms: 5 s of work, at 92% utilization. */
export const DRAIN_MS_MAX = 60_000;

/** The steps in which a backlog is calculated across a gap. */
export const GAP_STEPS = 64;
export const QUEUE_MODEL = {
  /** Another run lies between the least and the greatest result of this many with a probability of 95%. */
  repetitions: 39,
  /** The results at each end that give the scale of its tail. With it, a range covers about 98% of the runs. */
  tailResults: 4,
  /** A queue is modelled if it needs this long to forget its state, in ms. A window holds many independent states of a faster one. */
  relaxationMsMin: 100,
  /** The backlog is recorded this often, in ms, but at most this many times: enough for a p99.9, in a few MB and a few seconds of CPU time. */
  stepMsMin: 250,
  stepsMax: 5_000,
  /** Up to this many jobs in a step are drawn one by one. A step with more has up to this many parts, to find its peak. */
  exactJobsMax: 64,
  partsMax: 8,
  /** Timeouts change a backlog within a few seconds, so a bounded queue advances by at most this, in ms. */
  boundedPartMsMax: 2_000,
} as const;
/** A replica is behind when its oldest missing entry has waited this much longer than the link's delay, in ms. */
export const BEHIND_MS = 500;
/** A replica that makes no progress is disconnected after this much silence, in ms: several idle heartbeats. */
export const DISCONNECTED_MS = 2_000;
/** The skipped bytes that are added to one message take at most this long on its link, in ms: less than any timeout. */
export const ADDED_SENDING_MS_MAX = 250;
/** Skipped bytes barely slow entries below this rate, at which a transfer reaches its smallest window and begins to behave differently. */
export const PACED_BYTES_PER_MS_MIN = 50;
/**
 * The assumed error of the rate at which a backlog drains: of the link's rate, of the share that message headers take, of the other
 * traffic on the link, and of a rate that no link limits.
 */
export const DRAIN_ERROR = { link: 0.0005, headers: 0.1, otherTraffic: 0.1, unlimited: 0.2 } as const;
/** What a stored key takes beside its value, and a write beside its value until one was measured, in bytes. */
export const OVERHEAD_BYTES = { row: 40, write: 120 } as const;

/** The half-width of an uncertainty in standard errors: Student's t for 95%, since a variance may rest on few blocks. */
export const STANDARD_ERRORS = 2.5;
/** An event that is expected more often than this in the simulated time occurs there with a probability of over 99%. */
export const MISSED_EVENTS_MAX = 5;
/** How much the reaction to a fault varies between seeds, in ms: election timeouts and retries are randomized by a second. */
export const REACTION_MS = 1_000;
/** The same for a forced failover, which is a series of such waits: for promises, for a lease, for an election and for the clients. */
export const FAILOVER_REACTION_MS = 6_000;
/** The longest latency spike of a link between regions, in ms. Spikes are too rare for every window to have one. */
export const SPIKE_MS = 20;
