// Decides what happens next in a run: which pending task is performed, and which of the allowed answers it gets.
import { mustExist } from "@kvorum/base";
import { CALL_DELAY_MS_MAX, CHOICE_STEPS_MAX, REPEATS_MAX } from "../limits.ts";
import type { Decide, Store } from "../model/store.ts";
import type { Actor } from "./actor.ts";
import type { Choice, Chooser, Option, Step, Task } from "./trace.ts";

/** Virtual time per step once polling makes no progress, so that deadlines pass and locks expire. */
const POLL_STEP_MS = 100;

/**
 * - concurrent: every choice is offered.
 * - serial: one actor at a time, with default answers. Only the order of the actors, and of the timers after their responses, is offered.
 * - default: nothing is offered.
 */
export type Mode = "concurrent" | "serial" | "default";

export interface PendingTask extends Task {
  readonly owner: Actor;
  readonly sinceMs: number;
  /** Absent: always. */
  readonly isEnabled?: (() => boolean) | undefined;
  readonly perform: (step: Step) => void;
}

export const NO_DEVIATION: Decide = () => undefined;

export class Scheduler {
  readonly steps: Step[] = [];
  readonly choices: Choice[] = [];
  mode: Mode = "default";
  /** Set for the rest of a run that is very long or polls: otherwise the default order could starve an actor forever. */
  isFair = false;
  readonly #store: Store;
  readonly #chooser: Chooser;
  /** How often each actor has made each call since the last write to the store. */
  readonly #repeats = new Map<string, number>();
  #pending: PendingTask[] = [];
  #current: Actor | undefined;
  #fairStepsSinceWrite = 0;

  constructor(store: Store, chooser: Chooser) {
    this.#store = store;
    this.#chooser = chooser;
  }

  get pending(): readonly PendingTask[] {
    return this.#pending;
  }

  add(task: PendingTask): void {
    task.owner.pending++;
    this.#pending.push(task);
  }

  remove(isRemoved: (task: PendingTask) => boolean): void {
    this.#pending = this.#pending.filter((task) => {
      const isKept = !isRemoved(task);
      task.owner.pending -= isKept ? 0 : 1;
      return isKept;
    });
  }

  /**
   * Performs one task.
   * @param enabled in the order in which they became pending
   * @param timer the next advance of virtual time
   */
  step(enabled: readonly PendingTask[], timer: PendingTask | undefined): void {
    const task = this.isFair ? this.#pickFairly(enabled, timer) : this.#pick(enabled, timer);
    const { owner, action } = task;
    const at = this.#pending.indexOf(task);
    if (at >= 0) {
      this.#pending.splice(at, 1);
      owner.pending--;
    }
    const repeats = action.kind === "call" ? this.#countRepeat(task) : 0;
    const previous = this.steps.findLast((other) => other.task.actor === task.actor);
    const step: Step = { task, deviations: [], isRepeat: repeats > 1, previous };
    this.steps.push(step);
    this.#current = action.kind === "time" && !task.isLate && this.mode === "serial" ? this.#current : owner;
    owner.record(action.kind);
    owner.deferral = task.deferral;
    task.perform(step);
    this.isFair ||= repeats > REPEATS_MAX || this.steps.length > CHOICE_STEPS_MAX;
  }

  onWrite(): void {
    this.#fairStepsSinceWrite = 0;
    this.#repeats.clear();
  }

  /** Offers deviations of the answer to a step, and records the chosen one there. */
  decider(step: Step): Decide {
    if (this.mode !== "concurrent" || this.isFair) {
      return NO_DEVIATION;
    }
    const { id } = step.task;
    return (deviations) => {
      if (deviations.length === 0) {
        return undefined;
      }
      const options = deviations.map((deviation) => ({
        id: `${id}:${deviation.kind}${"count" in deviation ? deviation.count : ""}`,
        isDeviation: true,
      }));
      const chosen = deviations[this.#choose([{ id, isDeviation: false }, ...options], this.steps.length - 1) - 1];
      if (chosen !== undefined) {
        step.deviations.push(chosen);
      }
      return chosen;
    };
  }

  /** Offers a deviation that belongs to no step. */
  offer(id: string): boolean {
    const options = [
      { id: "", isDeviation: false },
      { id, isDeviation: true },
    ];
    return this.mode === "concurrent" && !this.isFair && this.#choose(options, this.steps.length) === 1;
  }

  #countRepeat(task: Task): number {
    const call = callIdOf(task);
    const count = (this.#repeats.get(call) ?? 0) + 1;
    this.#repeats.set(call, count);
    return count;
  }

  #pick(enabled: readonly PendingTask[], timer: PendingTask | undefined): PendingTask {
    if (timer === undefined && enabled.length === 1) {
      return mustExist(enabled[0], "a task");
    }
    const current = this.#current;
    const tasks = enabled.filter(({ owner }) => owner === current);
    const own = tasks[0];
    for (const task of enabled) {
      if (task.owner !== current) {
        tasks.push(task);
      }
    }
    if (this.mode !== "concurrent") {
      const isSleeping = current?.status === "running" && timer?.owner === current && !timer.isLate;
      const forced = own ?? (isSleeping ? timer : undefined) ?? (this.mode === "default" ? tasks[0] : undefined);
      if (forced !== undefined) {
        return forced;
      }
    }
    const isFirstOfActor = (task: PendingTask): boolean => tasks.find(({ owner }) => owner === task.owner) === task;
    const offered = this.mode === "serial" ? tasks.filter(isFirstOfActor) : tasks.slice();
    if (timer?.isLate && this.mode === "serial") {
      offered.unshift(timer);
    } else if (
      timer !== undefined &&
      (tasks.length === 0 || (this.mode === "concurrent" && mayOvertake(timer, tasks)))
    ) {
      offered.push(timer);
    }
    const after = `${this.steps.at(-1)?.task.id ?? ""}>`;
    const options = offered.map((task) => ({
      id: after + task.id,
      isDeviation: task !== offered[0] && (own !== undefined || !isFirstOfActor(task)),
      task,
    }));
    return mustExist(offered[options.length > 1 ? this.#choose(options, this.steps.length) : 0], "a task");
  }

  #pickFairly(enabled: readonly PendingTask[], timer: PendingTask | undefined): PendingTask {
    const dueAtMs = timer?.action.kind === "time" ? timer.action.atMs : Number.POSITIVE_INFINITY;
    const store = this.#store;
    if (++this.#fairStepsSinceWrite > REPEATS_MAX && dueAtMs > store.nowMs) {
      store.nowMs = Math.min(store.nowMs + POLL_STEP_MS, dueAtMs);
    }
    return mustExist(dueAtMs <= store.nowMs ? timer : (enabled[0] ?? timer), "a task");
  }

  #choose(options: readonly Option[], step: number): number {
    const chosen = this.#chooser(options);
    this.choices.push({ options, chosen, step });
    return chosen;
  }
}

/** Equal for calls of one actor with the same first keys and the same number of keys. */
function callIdOf({ actor, footprint: { reads, writes } }: Task): string {
  return `${actor}\0${reads.length}\0${writes.length}\0${reads[0]?.[0] ?? ""}\0${writes[0] ?? ""}`;
}

function mayOvertake({ action }: PendingTask, tasks: readonly PendingTask[]): boolean {
  return action.kind === "time" && tasks.every(({ sinceMs }) => action.atMs <= sinceMs + CALL_DELAY_MS_MAX);
}
