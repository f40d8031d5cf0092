// Runs a plan of queue workers as real processes, and returns the log that their jobs wrote.
import { type ChildProcessWithoutNullStreams, spawn } from "node:child_process";
import { EventEmitter, once } from "node:events";
import { appendFileSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { mustExist } from "@kvorum/base";
import type { Plan, Shutdown, WorkerPlan } from "./draw-workers.ts";

const PROGRAM = join(import.meta.dirname, "worker-program.mjs");
/** A drawn exception, and the holder's warning about an expired lease. */
const EXPECTED_OUTPUT = /^Exception in queue handler.* drawn$|\[queue_lease_expired\]|--trace-warnings/;
const RETRY_MS = 50;
const UNDELIVERED_KEY = ["undelivered"];
/** Messages are delivered in the order in which they are due, so this job follows any that a lost acknowledgement has left behind. */
const LAST_JOB = { id: -1, phases: [], throws: 0 };
const LAST_JOB_DELAY_MS = { usual: 2 * RETRY_MS, afterShutdown: 5_500 };

export interface LogEntry {
  readonly worker: number;
  /** `kill` is written just before the worker is killed. */
  readonly event:
    | "open"
    | "enqueued"
    | "start"
    | "throw"
    | "succeed"
    | "closed"
    | "kill"
    | "crash"
    | "awaited"
    | "givenUp";
  readonly job?: number;
  readonly atMs: number;
}

export interface RunOptions {
  readonly directory: string;
  readonly target: string;
  /** The program and its flags. */
  readonly runtime: readonly [string, ...string[]];
  /** The URL of kvorum's main module. Undefined for Deno's own KV. */
  readonly module: string | undefined;
  /** Called with each new state of the log. It throws at the first violation, since a wrong run may never end. */
  readonly check: (log: readonly LogEntry[]) => void;
}

export class WorkerRun implements AsyncDisposable {
  readonly #plan: Plan;
  readonly #options: RunOptions;
  readonly #logPath: string;
  readonly #children: ChildProcessWithoutNullStreams[] = [];
  readonly #exits: Promise<unknown>[] = [];
  readonly #killed = new Set<number>();
  readonly #events = new EventEmitter().setMaxListeners(0);
  readonly #restarts = new Map<number, number>();
  #failure = "";
  #isDisposed = false;

  constructor(plan: Plan, options: RunOptions) {
    this.#plan = plan;
    this.#options = options;
    this.#logPath = join(options.directory, "jobs.log");
    appendFileSync(this.#logPath, "");
  }

  get log(): readonly LogEntry[] {
    const lines = readFileSync(this.#logPath, "utf8").split("\n").slice(0, -1);
    return lines.map((line): LogEntry => JSON.parse(line));
  }

  /** Resolves once every job has succeeded, and every worker that was not killed has exited with 0. */
  async run(): Promise<void> {
    const { workers, jobs, shutdowns, duringJob } = this.#plan;
    const last = workers.length - 1;
    for (const worker of workers) {
      this.#start(worker);
      // Only the first has to be ahead of the others.
      await this.#until("open", { worker: 0 });
    }
    await Promise.all(workers.map(({ id }) => this.#until("open", { worker: id })));
    // Without a shutdown a job has no attempt to spare, so a failure that it did not cause loses it.
    const messages = jobs.map((job) => {
      const backoffSchedule = Array.from({ length: shutdowns.length > 0 ? 5 : job.throws }, () => RETRY_MS);
      return { job, options: { backoffSchedule, keysIfUndelivered: [UNDELIVERED_KEY] } };
    });
    this.#send(last, { command: "enqueue", messages });
    await this.#until("enqueued", { worker: last });
    if (duringJob !== undefined) {
      this.#send(duringJob.worker, { command: "listen" });
      await this.#until("start", { job: duringJob.atStartOfJob });
    }
    for (const { id } of workers.filter((it) => it.id !== duringJob?.worker)) {
      this.#send(id, { command: "listen" });
    }
    await Promise.all([
      ...shutdowns.map((shutdown) => this.#shutDown(shutdown)),
      ...jobs.map(({ id }) => this.#until("succeed", { job: id })),
    ]);
    const delay =
      shutdowns.length > 0 || jobs.some(({ crashes }) => crashes)
        ? LAST_JOB_DELAY_MS.afterShutdown
        : LAST_JOB_DELAY_MS.usual;
    this.#send(last, { command: "enqueue", messages: [{ job: LAST_JOB, options: { delay } }] });
    await this.#until("succeed", { job: LAST_JOB.id });
    const remaining = workers.filter(({ id }) => !shutdowns.some(({ worker }) => worker === id));
    await Promise.all(remaining.map(({ id }) => this.#closeGracefully(id)));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isDisposed = true;
    for (const child of this.#children) {
      child.kill("SIGKILL");
    }
    await Promise.all(this.#exits);
  }

  #start(worker: WorkerPlan): void {
    const { runtime, target, module } = this.#options;
    const [program, ...flags] = runtime;
    const { jobs } = this.#plan;
    const undeliveredKey = jobs.some(({ crashes }) => crashes) ? UNDELIVERED_KEY : undefined;
    const settings = JSON.stringify({ ...worker, target, module, undeliveredKey, logPath: this.#logPath });
    const child = spawn(program, [...flags, PROGRAM, settings], { env: { ...process.env, DENO_NO_UPDATE_CHECK: "1" } });
    const fail = (text: string): void => {
      this.#failure += `worker ${worker.id}: ${text}\n`;
      this.#events.emit("change");
    };
    child.stdout.on("data", () => this.#events.emit("change"));
    createInterface(child.stderr).on("line", (line) => EXPECTED_OUTPUT.test(line) || fail(line));
    child.on("exit", (code, signal) => {
      const crashes = this.log.filter((entry) => entry.worker === worker.id && entry.event === "crash").length;
      if (crashes > (this.#restarts.get(worker.id) ?? 0) && !this.#isDisposed) {
        this.#restarts.set(worker.id, (this.#restarts.get(worker.id) ?? 0) + 1);
        this.#start(worker);
        this.#send(worker.id, { command: "listen" });
      } else if (code !== 0 && !this.#killed.has(worker.id)) {
        fail(`ended with ${code ?? signal}`);
      }
    });
    child.on("error", (error) => fail(error.message));
    this.#children[worker.id] = child;
    this.#exits[worker.id] = new Promise((resolve) => child.on("close", resolve));
  }

  async #shutDown({ worker, how, atStartOfJob }: Shutdown): Promise<void> {
    await this.#until("start", { job: atStartOfJob });
    if (how === "graceful") {
      await this.#closeGracefully(worker);
      return;
    }
    this.#killed.add(worker);
    appendFileSync(this.#logPath, `${JSON.stringify({ worker, event: "kill", atMs: Date.now() })}\n`);
    if (this.#plan.workers[worker]?.kind === "thread") {
      this.#send(worker, { command: "terminate" });
    } else {
      this.#childOf(worker).kill("SIGKILL");
    }
  }

  async #closeGracefully(worker: number): Promise<void> {
    this.#send(worker, { command: "graceful" });
    await this.#until("closed", { worker });
    this.#childOf(worker).stdin.end();
    await this.#exits[worker];
    this.#assertSound();
  }

  async #until(event: LogEntry["event"], of: { readonly worker: number } | { readonly job: number }): Promise<void> {
    const isAwaited = (entry: LogEntry): boolean =>
      entry.event === event && ("job" in of ? entry.job === of.job : entry.worker === of.worker);
    for (this.#assertSound(); !this.log.some(isAwaited); this.#assertSound()) {
      await once(this.#events, "change");
    }
  }

  #assertSound(): void {
    this.#options.check(this.log);
    if (this.#failure !== "") {
      throw new Error(this.#failure);
    }
  }

  #send(worker: number, command: object): void {
    this.#childOf(worker).stdin.write(`${JSON.stringify(command)}\n`);
  }

  #childOf(worker: number): ChildProcessWithoutNullStreams {
    return mustExist(this.#children[worker], "a worker");
  }
}
