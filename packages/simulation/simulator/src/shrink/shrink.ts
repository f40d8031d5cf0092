// Minimizes a failing run by trying ever smaller plans that must fail in the same way. Large parts are removed first,
// since that speeds up all later runs.

import { minimalList } from "@kvorum/runtime";
import { SHRINK_RUNS_MAX } from "../limits.ts";
import type { RunPlan } from "../run/run-plan.ts";
import { endingEarlier, simplified, withoutPlaces } from "./smaller-plans.ts";

export interface ShrinkOptions {
  readonly plan: RunPlan;
  /** Whether a smaller plan fails in the same way. */
  readonly failsLikewise: (plan: RunPlan) => Promise<boolean>;
  /** Called before every run with the best plan so far; false stops the shrinking. */
  readonly shouldContinue: (soFar: ShrunkPlan) => Promise<boolean>;
  readonly runsMax?: number;
}

export interface ShrunkPlan {
  readonly plan: RunPlan;
  readonly runs: number;
  /** Whether it was stopped before every step was tried. */
  readonly isCutShort: boolean;
}

/** Returns a local minimum: a failing plan that no single step can shrink, unless it was stopped early. */
export async function shrink(options: ShrinkOptions): Promise<ShrunkPlan> {
  const shrinker = new Shrinker(options);
  await shrinker.shrink();
  return shrinker;
}

class Shrinker {
  readonly #options: ShrinkOptions;
  /** Serialized plans that were already run: they are no smaller, and would give the same result. */
  readonly #known: Set<string>;
  plan: RunPlan;
  runs = 0;
  isCutShort = false;

  constructor(options: ShrinkOptions) {
    this.#options = options;
    this.#known = new Set([JSON.stringify(options.plan)]);
    this.plan = options.plan;
  }

  async shrink(): Promise<void> {
    let before: RunPlan;
    do {
      before = this.plan;
      await this.#descend(endingEarlier);
      await this.#leaveOutKinds();
      await minimalList(this.plan.workloads, (workloads) => this.#takeWorkloads(workloads));
      await this.#descend(withoutPlaces);
      await minimalList(this.plan.faults, (faults) => this.#takeIfFailing({ ...this.plan, faults }));
      await this.#descend(simplified);
    } while (this.plan !== before);
  }

  /** Tries each smaller plan in order; one that did not fail is retried only in the next round. */
  async #descend(smaller: (plan: RunPlan) => readonly RunPlan[]): Promise<void> {
    let candidates = smaller(this.plan);
    for (let at = 0; at < candidates.length; ) {
      const candidate = candidates[at];
      if (candidate !== undefined && (await this.#takeIfFailing(candidate))) {
        candidates = smaller(this.plan);
      } else {
        at += 1;
      }
    }
  }

  async #leaveOutKinds(): Promise<void> {
    const kinds = [...new Set(this.plan.faults.map(({ kind }) => kind))];
    await minimalList(kinds, (kept) => {
      const faults = this.plan.faults.filter(({ kind }) => kept.includes(kind));
      return this.#takeIfFailing({ ...this.plan, faults });
    });
  }

  #takeWorkloads(workloads: RunPlan["workloads"]): Promise<boolean> {
    return workloads.length === 0 ? Promise.resolve(false) : this.#takeIfFailing({ ...this.plan, workloads });
  }

  async #takeIfFailing(candidate: RunPlan): Promise<boolean> {
    const text = JSON.stringify(candidate);
    if (this.#known.has(text) || !(await this.#shouldContinue())) {
      return false;
    }
    this.#known.add(text);
    this.runs += 1;
    const fails = await this.#options.failsLikewise(candidate);
    this.plan = fails ? candidate : this.plan;
    return fails;
  }

  async #shouldContinue(): Promise<boolean> {
    const { runsMax = SHRINK_RUNS_MAX, shouldContinue } = this.#options;
    this.isCutShort ||= this.runs >= runsMax || !(await shouldContinue(this));
    return !this.isCutShort;
  }
}
