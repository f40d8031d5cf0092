// Limits and timeouts of the CLI, with units and rationale.

/** How long an audit report waits for the last verdicts: longer than replication to a distant region. Deliberate delays add to it. */
export const AUDIT_VERDICTS_MS_MAX = 5_000;
/** A node whose audit began this much later than the first node's has restarted since the audit started. */
export const AUDIT_LATE_START_MS = 2_000;
export const AUDIT_PREFIX_PARTS_DEFAULT = 1;
/** A day, in ms: nothing that is audited is older. */
export const AUDIT_MIN_AGE_MS_MAX = 86_400_000;
/** Per node; the report prints fewer. */
export const AUDIT_EXAMPLES_DEFAULT = 100;
export const AUDIT_EXAMPLES_SHOWN_MAX = 10;
/** The longest interval: CI systems end a job that prints nothing for minutes. */
export const PLAIN_LINE_INTERVAL_MS_MAX = 60_000;
/** The longest --timeout of get, set, delete and list. */
export const OPERATION_TIMEOUT_MS_MAX = 600_000;
/** The highest TCP port. */
export const PORT_MAX = 65_535;
/** Entries that `list` prints when no --limit is given: a terminal, not an export. */
export const LIST_LIMIT_DEFAULT = 100;
export const LIST_LIMIT_MAX = 1_000_000;
/** The smallest staleness bound of the adversary, in ms: a shorter one reveals nothing. */
export const ADVERSARY_BOUND_MS_MIN = 1;
/** Lost keys that a failover names: what fits a line or two; --json has all. */
export const LOST_KEYS_SHOWN_MAX = 5;
/** Commands of a branch that `branch show` prints when no --limit is given. */
export const BRANCH_LIMIT_DEFAULT = 100;
export const BRANCH_LIMIT_MAX = 1_000_000;

/** How often an import closes a new store to raise its epoch, if it finds an expiry of keys in flight each time. */
export const IMPORT_EPOCH_ATTEMPTS = 5;
/** The longest `import --expire-in`, in ms: a hundred years. */
export const IMPORT_EXPIRE_IN_MS_MAX: number = 36_500 * 86_400_000;
/** Timeout of one read or write of an export or import: allows for several elections. */
export const TRANSFER_TIMEOUT_MS = 30_000;

/** Time limit of `sim --shrink`, in ms, after which it keeps its best result: as long as a user will wait. */
export const SHRINK_MS_MAX = 120_000;

/** Workers of `sim --jobs`. Each has its own heap, so a typo must not start thousands. */
export const SIM_JOBS_MAX = 256;

/** Lines of shell history that are kept. */
export const SHELL_HISTORY_LINES_MAX = 1_000;
/** Keys read for tab completion: more would not fit on a screen. */
export const COMPLETION_KEYS_MAX = 100;
/** Timeout of tab completion. */
export const COMPLETION_TIMEOUT_MS = 1_000;

/** Seven idle nodes take about 0.55 GB, and one under overload up to 1 GB. */
export const MEMORY_NEEDED_BYTES = 1_500_000_000;

/** Maximum validity of a certificate or token, in days: Apple's clients reject longer-lived certificates. */
export const VALID_DAYS_MAX = 825;
export const DAY_MS: number = 24 * 60 * 60 * 1000;
/** Validity of a development CA, in ms: it outlasts several renewals of its certificates. */
export const CA_VALID_MS: number = 3650 * DAY_MS;
/** Timeout for a token change to reach each datacenter, in ms: many round trips of the longest link. */
export const TOKEN_SPREAD_MS_MAX = 5_000;

/** A profile.json lists up to 20,000 calls of about 1 kB each when indented. */
export const PROFILE_BYTES_MAX = 64 * 1024 * 1024;

/** Records of `bench import`: each takes up to 5 kB of temporary disk space. */
export const BENCH_RECORDS_MAX = 10_000_000;

/** Runs of one sweep or of `run --seeds`: hours of work. The reports of a scenario's seeds, about 100 kB each, are held together. */
export const SCENARIO_RUNS_MAX = 50_000;
export const SCENARIO_SEEDS_MAX = 2_000;
/** A report.json of 64 datacenters and 16 phases has about 20 MB. */
export const REPORT_BYTES_MAX = 64 * 1024 * 1024;

/** Of `sweep --replicas`: with two datacenters each and the voters, a cluster that still simulates in minutes. */
export const REPLICA_REGIONS_MAX = 12;

/** For --processes: more than any topology has datacenters. */
export const PROCESSES_MAX = 1_000;

/** Waiting for a Compose cluster. Its containers start in a few seconds, and in a minute on a busy machine. */
export const COMPOSE_START = {
  pollMs: 250,
  /** From then on one datacenter per region is enough, and the missing regions are named. */
  lateMs: 30_000,
  latePollMs: 2_000,
  /** How long the ports of healthy containers may stay closed. A virtual machine may forward a new port only after some seconds. */
  forwardingMs: 10_000,
  timeoutMs: 180_000,
  /** Covers a first election. */
  leaderTimeoutMs: 30_000,
  /** How much of the output of Compose is kept for a failure. A first start prints about 200 lines. */
  outputLinesMax: 1_000,
} as const;
/** An import reads a file in chunks of about one batch, in bytes: each read wakes another thread. */
export const IMPORT_CHUNK_BYTES: number = 512 * 1024;
/** The changed metrics that `report compare` names without --details, so that they fit a screen with the checks. */
export const COMPARED_METRICS_SHOWN_MAX = 10;
/** The lines of a script's console output that a run shows: enough for a few deliberate ones, and not for one per request. */
export const CONSOLE_LINES_SHOWN_MAX = 20;
