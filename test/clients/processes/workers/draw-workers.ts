// Draws queue workers, their store, their jobs and their shutdowns.
import { createPrng, type Prng } from "@kvorum/base";

/** A lease lasts five seconds, and a new holder waits as long again before it expires one. */
const BEYOND_A_LEASE_MS = [6_000, 7_000];
const BEYOND_A_TAKEOVER_MS = 9_000;
const BRIEF_MS = [0, 0, 20, 200];
/** Longer than a client keeps an idle session. */
const DOWNLOAD_MS = [700, 1_200, 2_700];
/** Before and after a listener's first keep-alive. */
const CRASH_AFTER_MS = [0, 50, 2_500];
/** The pause after the third expired lease is at most 15 s. Longer pauses are tested on virtual time. */
const CRASHES = 3;
const NEW_JOB: Job = { id: -2, phases: [], throws: 0 };

export interface WorkerPlan {
  readonly id: number;
  /** With a pool, the listener runs in a process's main thread and hands each job to a thread pool, whose threads open the store first. */
  readonly kind: "process" | "thread" | "piscina" | "tinypool";
  /** Undefined: the default. */
  readonly concurrency: number | undefined;
  /** Otherwise it only has the store open, as a web server does. */
  readonly listens: boolean;
}

export interface Job {
  readonly id: number;
  readonly phases: readonly { readonly kind: "await" | "compute"; readonly durationMs: number }[];
  /** Its first runs throw. */
  readonly throws: number;
  /** Its first runs end its process after their phases. The process is then restarted. */
  readonly crashes?: number;
  /** The run that survives enqueues this job, and lasts until that has a result. */
  readonly awaits?: Job;
}

export interface Shutdown {
  readonly worker: number;
  /** `kill` terminates a thread, and leaves its process alive. */
  readonly how: "graceful" | "kill";
  readonly atStartOfJob: number;
}

export interface Plan {
  readonly store: "directory" | "cluster";
  /** In the order in which they open the store, so the first is its holder. */
  readonly workers: readonly WorkerPlan[];
  readonly jobs: readonly Job[];
  readonly shutdowns: readonly Shutdown[];
  /** One of `shutdowns` that certainly comes during a long job: the other workers listen only once its worker has started that. */
  readonly duringJob: Shutdown | undefined;
}

export function drawPlan(seed: number): Plan {
  const random = createPrng(seed);
  const store = pick(random, ["directory", "directory", "directory", "cluster"]);
  const workerCount = random.integer(2, 3);
  const workers = Array.from({ length: workerCount }, (_, id) => ({
    id,
    kind: pick(random, ["process", "process", "process", "thread", "thread", "piscina", "tinypool"]),
    concurrency: pick(random, [undefined, 1, 1, 2, 3]),
    listens: id > 0 || random.float() < 0.6,
  }));
  const jobCount = random.integer(3, 12);
  const longJobs = Array.from({ length: pick(random, [1, 1, 2]) }, () => random.integer(0, jobCount - 1));
  // The last worker stays, so that every job has a listener.
  const shutdowns = workers
    .filter(({ id }) => id < workerCount - 1 && random.float() < 0.5)
    .map(({ id }) => ({
      worker: id,
      how: pick(random, ["graceful", "kill"]),
      atStartOfJob: pick(random, [...longJobs, ...longJobs, random.integer(0, jobCount - 1)]),
    }));
  const longMs = shutdowns.length > 0 ? [...BEYOND_A_LEASE_MS, BEYOND_A_TAKEOVER_MS] : BEYOND_A_LEASE_MS;
  const jobs: Job[] = Array.from({ length: jobCount }, (_, id) => {
    const brief = () => ({ kind: pick(random, ["await", "compute"]), durationMs: pick(random, BRIEF_MS) });
    if (!longJobs.includes(id)) {
      return { id, phases: [brief()], throws: pick(random, [0, 0, 0, 1, 2]) };
    }
    const long = { kind: pick(random, ["await", "compute", "compute", "compute"]), durationMs: pick(random, longMs) };
    const download = { kind: "await", durationMs: pick(random, DOWNLOAD_MS) } as const;
    return {
      id,
      phases: pick(random, [[long], [brief(), long], [long, brief()], [download, long], [download, long]]),
      throws: 0,
    };
  });
  const isCrashing = shutdowns.length === 0 && pick(random, [false, false, true, true, true]);
  const crash = isCrashing && { afterMs: pick(random, CRASH_AFTER_MS), position: random.integer(0, jobs.length) };
  const duringJob = shutdowns.find(
    ({ worker, atStartOfJob }) => workers[worker]?.listens && longJobs.includes(atStartOfJob),
  );
  // Whichever listener gets a job is then full.
  const isSerial = random.float() < 0.3;
  const limited = workers.map((worker) => (isSerial ? { ...worker, concurrency: 1 } : worker));
  if (crash) {
    const slots = limited.reduce((sum, { listens, concurrency = Infinity }) => sum + (listens ? concurrency : 0), 0);
    const phases = [{ kind: "await", durationMs: crash.afterMs }] as const;
    jobs.splice(crash.position, 0, {
      id: jobCount,
      phases,
      throws: 0,
      crashes: CRASHES,
      ...(slots > 1 && { awaits: NEW_JOB }),
    });
  }
  return { store, workers: limited, jobs, shutdowns, duringJob };
}

function pick<const T>(random: Prng, items: readonly T[]): T {
  return items[random.integer(0, items.length - 1)] as T;
}
