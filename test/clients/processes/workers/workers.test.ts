// Generated queue workers: processes, threads and thread pools, on an embedded store or a node. The oracle is the jobs' own log.
// KVORUM_WORKER_SEEDS=1..200 chooses the seeds, and KVORUM_CHECKOUT a built checkout in place of this one.
import { execFileSync } from "node:child_process";
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { createSharedDirectory, seedsOf } from "@kvorum/runtime/testing";
import { expect, test } from "vitest";
import { NodeProcess } from "../../../support/node-process.ts";
import { ROOT } from "../../../support/run-tool.ts";
import { drawPlan, type Job, type Plan } from "./draw-workers.ts";
import { type LogEntry, type RunOptions, WorkerRun } from "./run-workers.ts";

const USUAL_SEEDS = [6, 7, 16, 61];
const SEEDS = "KVORUM_WORKER_SEEDS" in process.env ? seedsOf("KVORUM_WORKER_SEEDS", "") : USUAL_SEEDS;
const BUILT = join(process.env.KVORUM_CHECKOUT ?? ROOT, "packages", "kvorum", "dist");
const MODULE = pathToFileURL(join(BUILT, "index.js")).href;
/** It installs Deno's binary at its first run. */
const DENO_LAUNCHER = join(ROOT, "node_modules", "deno", "bin.cjs");
const DEFAULT_CONCURRENCY = 100;
/** A listener that was busy may have left the message to its lease of 5 s, twice, with a pause of up to 3 s. */
const IDLE_WAIT_MS_MAX = 20_000;
const deno = execFileSync(process.execPath, [DENO_LAUNCHER, "eval", "--no-config", "console.log(Deno.execPath())"], {
  encoding: "utf8",
}).trim();
const root = createSharedDirectory();

/**
 * A job starts again only after it has thrown, or its worker was killed. No worker runs more jobs than its concurrency, or closes during one.
 * No job is given up, and a new message never waits for an interrupted job.
 */
function checkLog({ workers }: Plan, log: readonly LogEntry[]): void {
  const running = workers.map(() => new Set<number | undefined>());
  const killed = new Set<number>();
  /** The worker of each job's latest run, unless that run threw. */
  const owners = new Map<number | undefined, number>();
  /** The job that an interrupted one has enqueued. The workers have a free slot for it. */
  let awaited: number | undefined;
  let previousAtMs = 0;
  for (const { worker, event, job, atMs } of log) {
    const isWaiting = awaited !== undefined && !owners.has(awaited) && running.flatMap((ids) => [...ids]).length === 1;
    if (isWaiting && atMs - previousAtMs > IDLE_WAIT_MS_MAX) {
      throw new Error(`a new message waited ${atMs - previousAtMs} ms while only an interrupted job was running`);
    }
    previousAtMs = atMs;
    const jobs = running[worker] ?? new Set();
    if (event === "start") {
      const owner = owners.get(job);
      if (owner !== undefined && !killed.has(owner)) {
        throw new Error(`worker ${worker} started job ${job}, which the living worker ${owner} runs or has completed`);
      }
      owners.set(job, worker);
      if (jobs.add(job).size > (workers[worker]?.concurrency ?? DEFAULT_CONCURRENCY)) {
        throw new Error(`worker ${worker} runs ${jobs.size} jobs at once`);
      }
    } else if (event === "throw" || event === "succeed") {
      jobs.delete(job);
      if (event === "throw" && owners.get(job) === worker) {
        owners.delete(job);
      }
    } else if (event === "awaited") {
      awaited = job;
    } else if (event === "kill") {
      killed.add(worker);
    } else if (event === "crash") {
      // Its acknowledgements in flight are lost too.
      jobs.clear();
      for (const [owned] of [...owners].filter(([, owner]) => owner === worker)) {
        owners.delete(owned);
      }
    } else if (event === "givenUp") {
      throw new Error(`job ${job} was given up`);
    } else if (event === "closed" && jobs.size > 0) {
      throw new Error(`worker ${worker} closed during the jobs ${[...jobs]}`);
    }
  }
}

async function runPlan(plan: Plan, options: Omit<RunOptions, "check">, signal: AbortSignal): Promise<void> {
  mkdirSync(options.directory);
  await using run = new WorkerRun(plan, { ...options, check: (log) => checkLog(plan, log) });
  const timedOut = new Promise((_, reject) => signal.addEventListener("abort", () => reject(signal.reason)));
  try {
    await Promise.race([run.run(), timedOut]);
  } catch (error) {
    const log = run.log.map(({ worker, event, job = "" }) => `${worker} ${event} ${job}`.trim());
    process.stderr.write(`${options.directory}\n${JSON.stringify(plan)}\n${log.join(", ")}\n`);
    throw error;
  }
}

/** Deno has no option for concurrency, and its listeners do not notice a message that another process has left behind. */
function forDeno(plan: Plan): Plan | undefined {
  const workers = plan.workers.map((worker) => ({ ...worker, kind: "process", concurrency: undefined }) as const);
  return plan.store === "directory" && plan.shutdowns.length === 0 && !plan.jobs.some(({ crashes }) => crashes)
    ? { ...plan, workers }
    : undefined;
}

test("queue workers: the usual seeds kill and close a worker during a job, crash the only listener, and fill a node's listener", () => {
  const plans = USUAL_SEEDS.map(drawPlan);
  expect(plans.map(({ duringJob }) => duringJob?.how)).toEqual(expect.arrayContaining(["graceful", "kill"]));
  const hasOneListener = ({ workers }: Plan) => workers.filter(({ listens }) => listens).length === 1;
  expect(plans.filter(hasOneListener).some(({ jobs }) => jobs.some(({ awaits }) => awaits))).toBe(true);
  const awaitsThenComputes = ({ phases: [first, second] }: Job) =>
    first?.kind === "await" && first.durationMs > 500 && second?.kind === "compute";
  const isFull = ({ store, workers, jobs }: Plan) =>
    store === "cluster" && workers.every(({ concurrency }) => concurrency === 1) && jobs.some(awaitsThenComputes);
  expect(plans.some(isFull)).toBe(true);
});

test.concurrent.for(SEEDS)(
  "queue workers: with seed %i a job that succeeds in a living worker runs once, within its concurrency",
  { timeout: 300_000 },
  async (seed, { signal }) => {
    const plan = drawPlan(seed);
    await using node = plan.store === "cluster" ? await NodeProcess.create() : undefined;
    node?.start({}, join(BUILT, "kvorum-node.js"));
    await node?.untilServing();
    const directory = join(root, `seed-${seed}`);
    const target = node?.address ?? join(directory, "store");
    const runs = [runPlan(plan, { directory, target, runtime: [process.execPath], module: MODULE }, signal)];
    const denoPlan = forDeno(plan);
    if (denoPlan !== undefined) {
      const runtime = [deno, "run", "-A", "--no-config", "--unstable-kv"] as const;
      const onDeno = { directory: `${directory}-deno`, target: `${directory}-deno/store`, runtime, module: undefined };
      runs.push(runPlan(denoPlan, onDeno, signal));
    }
    await Promise.all(runs);
  },
);
