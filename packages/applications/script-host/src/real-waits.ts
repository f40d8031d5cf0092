// Keeps real time out of a script's results on virtual time.
//
// A script continues only in steps. Each step delivers one result, such as that of a call, a timer or a hash, and lasts until the
// script has reacted to it. Steps follow in the order in which they were requested, and virtual time stands still until none is left.
// So code that runs between steps has waited for something unknown, while virtual time advanced by an arbitrary amount.
import { formatDuration } from "@kvorum/base";
import type { ClusterClock } from "@kvorum/cluster";
import type { RealWork, RealWorkTracker } from "@kvorum/host";
import { nextIteration, realTime } from "@kvorum/runtime";
import { outsideScript, scriptContext } from "./context.ts";
import { capturePlace } from "./describe-exception.ts";
import { REAL_WAIT_MS_MAX } from "./limits.ts";
import type { ModuleLoader } from "./module-loader.ts";
import { exceptionText, type RealWait, type Task } from "./task.ts";

interface Step {
  /** Absent if the result is known. */
  readonly work?: { readonly settled: Promise<unknown>; readonly onTimeout: () => void };
  readonly deliver: () => void;
  readonly task?: Task | undefined;
}

export class RealWaits implements RealWorkTracker {
  /** Waits that virtual time overtook, within an operation or a measurement. */
  readonly measured = new Set<string>();
  /** The same elsewhere. */
  readonly unmeasured = new Set<string>();
  /** The lines whose requests to other programs took no virtual time. */
  readonly remote = new Set<string>();
  readonly outside = outsideScript;
  readonly #steps: Step[] = [];
  readonly #untracked = new WeakMap<Task, RealWait>();
  readonly #resumedAtMs = new WeakMap<Task, number>();
  readonly #modules: ModuleLoader;
  readonly #timeoutMs: number;
  #run: { readonly clock: ClusterClock; readonly ended: AbortSignal } | undefined;
  #isStepping = false;
  #isInStep = false;
  /** One timeout is enough: a load may start thousands of requests that never end. */
  #hasTimedOut = false;

  constructor(modules: ModuleLoader, timeoutMs = REAL_WAIT_MS_MAX) {
    this.#modules = modules;
    this.#timeoutMs = timeoutMs;
  }

  /** Until then the script is being imported. The run waits for the work that it left in flight. */
  attach(clock: ClusterClock, ended: AbortSignal): void {
    this.#run = { clock, ended };
    this.#hasTimedOut = false;
    void this.resume();
  }

  /** Resolves in a step of its own. */
  resume(task: Task | undefined = scriptContext.getStore()?.task): Promise<void> {
    return new Promise((deliver) => this.#add({ deliver, task }));
  }

  track<T>({ name, kind }: RealWork, result: Promise<T>): Promise<T> {
    const task = scriptContext.getStore()?.task;
    const findPlace = capturePlace();
    const onTimeout = (): void => {
      const text = `${name} did not end within ${formatDuration(this.#timeoutMs)} of real time`;
      this.#report(task, { place: findPlace(), text });
    };
    const work = { settled: Promise.allSettled([result]), onTimeout };
    if (this.#run === undefined) {
      this.#add({ work, deliver: () => {} });
      return result;
    }
    this.check(task, findPlace);
    if (kind === "fetch") {
      this.remote.add(findPlace() ?? "an unknown line");
    }
    return new Promise((resolve) => this.#add({ work, task, deliver: () => resolve(result) }));
  }

  noteUntracked(name: string): void {
    const task = scriptContext.getStore()?.task;
    if (task !== undefined && !this.#untracked.has(task)) {
      this.#untracked.set(task, { place: capturePlace()(), text: `it waited for ${name}` });
    }
  }

  /** Call it when the task's code does something that the run sees. */
  check(task: Task | undefined, findPlace = (): string | null => capturePlace()()): void {
    if (this.#run === undefined || this.#isInStep || task === undefined) {
      return;
    }
    const nowMs = this.#run.clock.nowMs();
    const known = this.#untracked.get(task);
    // No time has passed if the task last ran at this instant. So it is with the import() of a module that has a top-level await,
    // which Deno settles just after the step that ends the module.
    if (this.#resumedAtMs.get(task) !== nowMs || known !== undefined) {
      const text = known?.text ?? "it waited for something outside the cluster";
      this.#report(task, { place: known?.place ?? findPlace(), text });
    }
    void this.resume(task);
    this.markRunning(task);
  }

  /** Also call it when a task begins within the code of another one, whose wait is not its own. */
  markRunning(task: Task): void {
    if (this.#run !== undefined) {
      this.#resumedAtMs.set(task, this.#run.clock.nowMs());
    }
  }

  /** Call it when virtual time ends a wait of the task, as a timeout does. Its real work has then had no time to end. */
  checkOvertaken(task: Task): void {
    const wait = this.#untracked.get(task);
    if (wait !== undefined) {
      this.#report(task, wait);
    }
  }

  #report(task: Task | undefined, wait: RealWait): void {
    if (!this.#run?.ended.aborted) {
      (task?.discard?.(wait) ? this.measured : this.unmeasured).add(exceptionText(wait));
    }
  }

  #add(step: Step): void {
    this.#steps.push(step);
    if (this.#run !== undefined && !this.#isStepping) {
      this.#isStepping = true;
      this.#run.clock.suspendDuring?.(outsideScript(() => this.#takeSteps()));
    }
  }

  async #takeSteps(): Promise<void> {
    while (this.#steps.length > 0) {
      for (const { work, deliver, task } of this.#steps.splice(0)) {
        if (work !== undefined && !this.#hasTimedOut && !(await this.#endsInTime(work.settled))) {
          this.#hasTimedOut = true;
          work.onTimeout();
        }
        // Between two immediates the runtime runs all promise reactions and ticks, and no callback of real work.
        // Deno may still have reactions to such work pending, which the empty immediate keeps out of the step.
        realTime.setImmediate(() => {});
        realTime.setImmediate(() => {
          this.#isInStep = true;
          if (task !== undefined) {
            this.markRunning(task);
          }
          deliver();
        });
        await new Promise((resolve) =>
          realTime.setImmediate(() => {
            this.#isInStep = this.#modules.hasRequested;
            resolve(this.#isInStep && this.#modules.awaitRequested());
          }),
        );
        this.#isInStep = false;
      }
      if (this.#steps.length === 0 && "deno" in process.versions) {
        // The code after such an import() may import another module.
        await nextIteration();
        if (this.#modules.hasRequested) {
          this.#steps.push({ deliver: () => {} });
        }
      }
    }
    this.#isStepping = false;
  }

  /** The end of the run also ends the wait. */
  async #endsInTime(settled: Promise<unknown>): Promise<boolean> {
    const ended = this.#run?.ended;
    const { promise, resolve } = Promise.withResolvers<boolean>();
    const giveUp = (): void => resolve(false);
    const timer = realTime.setTimeout(giveUp, ended?.aborted ? 0 : this.#timeoutMs);
    ended?.addEventListener("abort", giveUp);
    void settled.then(() => resolve(true));
    try {
      return await promise;
    } finally {
      realTime.clearTimeout(timer);
      ended?.removeEventListener("abort", giveUp);
    }
  }
}
