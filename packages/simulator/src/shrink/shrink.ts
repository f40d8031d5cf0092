// Makes the story of a failing run as short as it gets, by running ever smaller plans that must fail in the same way. Large
// pieces go first: each makes all later runs faster.

import { minimalList } from "@kvorum/runtime";
import { SHRINK_RUNS_MAX } from "../limits.ts";
import type { RunPlan } from "../run/run-plan.ts";
import { endingEarlier, simplified, withoutPlaces } from "./smaller-plans.ts";

export interface ShrinkOptions {
  readonly plan: RunPlan;
  /** Whether a smaller plan fails in the same way. */
  readonly failsLikewise: (plan: RunPlan) => Promise<boolean>;
  /** Asked before every run, with what there is so far; with false the shrinking ends. */
  readonly mayGoOn: (soFar: ShrunkPlan) => Promise<boolean>;
  readonly runsMax?: number;
}

export interface ShrunkPlan {
  readonly plan: RunPlan;
  readonly runs: number;
  /** Whether it was ended before every step had been tried. */
  readonly isCutShort: boolean;
}

/** Not the smallest plan that fails likewise, but one that no single step makes smaller, unless it was cut short. */
export async function shrink(options: ShrinkOptions): Promise<ShrunkPlan> {
  const shrinker = new Shrinker(options);
  await shrinker.shrink();
  return shrinker;
}

class Shrinker {
  readonly #options: ShrinkOptions;
  /** As text. A plan that was run before is no smaller one, and would fail or not as it did then. */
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

  /** Takes one smaller plan after another; what did not fail is tried again in the next round only. */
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
    if (this.#known.has(text) || !(await this.#mayGoOn())) {
      return false;
    }
    this.#known.add(text);
    this.runs += 1;
    const fails = await this.#options.failsLikewise(candidate);
    this.plan = fails ? candidate : this.plan;
    return fails;
  }

  async #mayGoOn(): Promise<boolean> {
    const { runsMax = SHRINK_RUNS_MAX, mayGoOn } = this.#options;
    this.isCutShort ||= this.runs >= runsMax || !(await mayGoOn(this));
    return !this.isCutShort;
  }
}
