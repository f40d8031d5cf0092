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

/** Each disk draws one size of log files, in bytes: from a few groups, so that it often rolls over, to many blocks with tail copies. */
export const LOG_FILE_BYTES_CHOICES: readonly number[] = [1_000, 6_000, 20_000, 100_000];

/** The check of the catch-up rate. It takes about 16 s of virtual time, so only one seed in `seeds` has it. */
export const CATCH_UP = {
  seeds: 2,
  valueBytes: 10_000,
  capacityBytesPerSecond: 100_000,
  demandBytesPerSecond: 25_000,
  /** Written while the region is cut off, in less than the shortest region lease; more than the link carries during the check. */
  backlogWrites: 100,
  burstEveryMs: 10,
  /** Long enough for the learners to give up their sources. */
  cutMs: 2_000,
  /**
   * A change of source sends a window of entries twice, so the rate is measured once the sources have stayed the same for this
   * long: longer than a learner waits for a source that is down.
   */
  settledMs: 3_500,
  /** Time to find the final sources: a learner may first wait for two voters that are down and for one more on trial, and then move to the leader. */
  reconnectMsMax: 16_000,
  measuredMs: 8_000,
  inFlightEntriesMax: 2,
  /** Of the expected rate. Entries arrive in batches, and the link also carries heartbeats. */
  shareMin: 0.8,
  /** A smaller log would be compacted meanwhile, and the region would fetch a snapshot. */
  logBytesMin: 16 * 1024 * 1024,
} as const;

/** The checks that a healthy replica makes progress, and serves what it can. They use the link of CATCH_UP. Times in virtual ms. */
export const PROGRESS = {
  /** Without a write before a restart: a voter has recorded its commit index by then. */
  quietMs: 3_000,
  /** The second restart finds what the first one left. */
  restartsMax: 2,
  /** The share of the restarts that follow a write so closely that no voter has recorded its commit. */
  lateWriteShare: 0.5,
  lateWriteMs: 800,
  /** For a restarted node to apply its log. */
  replayMs: 500,
  readTimeoutMs: 1_000,
  /** Three seconds of the link. */
  backlogEntries: 30,
  /** Twice the rate of the link. */
  writeIntervalMs: 50,
  buildUpMs: 4_000,
  faultsMax: 2,
  /** The share of the faults that are injected at a learner's source instead of the learner. */
  sourceShare: 0.3,
  /** Around the timeouts of a learner and of its source. */
  pausesMs: [2_500, 8_000, 12_000, 25_000],
  outagesMs: [0, 2_000, 12_000],
  /** "A few seconds" after the last fault: an election, and a timeout for each of two sources. */
  settleMs: 6_000,
  measuredMs: 8_000,
  /** Of the link's rate. A change of source sends a window of entries twice, and the link also carries heartbeats. */
  shareMin: 0.7,
  /** A proof of age is older than the state by up to a round trip behind the link's queue. */
  proofMs: 2_500,
} as const;

/** The check that a rebuilt replica serves reads again. Times in virtual ms. */
export const REBUILD = {
  /** The share of the runs that have it, and the share of those that force a failover instead of wiping a disk. */
  share: 0.5,
  failoverShare: 0.35,
  /** Shorter than the shortest flush. */
  writeIntervalMs: 40,
  flushesMs: [100, 200, 400],
  /** A rollover takes several flushes. As in production it must be rare, or the disk would write only some kB a second. */
  logFileBytes: 4 * 1024 * 1024,
  /** Writes precede each fault for this long: less than the shortest region lease. */
  leadMs: 300,
} as const;

/** A disk fault that the quorum cannot tolerate waits this long, in virtual ms. It is then postponed to the recovery phase. */
export const DISK_FAULT_WAIT_MS_MAX = 10_000;

/** The recovery phase that ends each run. Times in virtual ms. */
export const RECOVERY = {
  /** Between two operations of a client: several fall into every election and every link outage. */
  operationIntervalMs: 150,
  operationTimeoutMs: 2_000,
  /** Until a postponed disk fault is healed. */
  diskFaultMs: 500,
  /** Hosts start within this time, in any order: longer than an election. */
  startsMs: 3_000,
  /** A rebuilt region's link returns within this time: before, during or after the bootstrap of a new cluster. */
  linkDownMsMax: 10_000,
  /** The target may be fetching a snapshot at the first attempts. */
  failoverAttemptsMax: 5,
  /** Where a restored log continues: far beyond any index of a run. */
  restoreIndex: 2 ** 40,
  /** Shares of the procedures in which the wiped region is the primary one, its link is late, and empty nodes may bootstrap. */
  primaryShare: 0.85,
  lateLinkShare: 0.85,
  bootstrapShare: 0.8,
  /** The share of the runs in which the operator makes a mistake before the procedure. */
  mistakeShare: 0.6,
  /** Shares of the edited topologies: certainly on a voter; on every node, if the edit keeps the addresses. */
  voterShare: 0.6,
  everyNodeShare: 0.4,
} as const;

/** The error of a client's wall clock, in ms, which one client in `CLIENT_CLOCK_WRONG_SHARE` has. */
export const CLIENT_CLOCK_ERROR_MS_MAX = 3_600_000;
export const CLIENT_CLOCK_WRONG_SHARE = 0.3;

/** A sequence of an operator's steps. Times in virtual ms. */
export const SEQUENCE = {
  writeIntervalMs: 500,
  operationTimeoutMs: 1_000,
  /** A node counts as reachable once it has run with its links up for this long. That covers an idle leader's poll, and a few round trips. */
  reachableAfterMs: 4_000,
  /** An election, and the recovery of a voter, end within this time. */
  recoveryMs: 12_000,
  /** The operator interrupts a command that takes longer: more than a forced failover with its lease. */
  commandMsMax: 20_000,
  /** Runs of `doctor` during one repair. Each fixes one finding. */
  repairRoundsMax: 30,
  /** A remedy may be needed again after another, and waiting counts as one. */
  remedyAttemptsMax: 4,
} as const;

/** A bad quartz is off by 0.01 %, a virtual machine's clock under load by ten times that. */
export const DRIFT_SHARE_MAX = 0.001;

/** How often one operation may be forwarded in a second: twice what a node sends if every attempt meets outdated leader hints. */
export const FORWARDS_PER_SECOND_MAX = 120;
