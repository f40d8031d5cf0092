// Minimizes a failing run by trying ever smaller plans that must fail in the same way. Large parts are removed first,
// since that speeds up all later runs.

import type { DatacenterId } from "@kvorum/base";
import { minimalList } from "@kvorum/runtime";
import { datacentersOf, type RegionPlacement, type Topology } from "@kvorum/wan";
import { placesOf, type TimedFault } from "../faults/timed-fault.ts";
import { SHRINK_RUNS_MAX } from "../limits.ts";
import type { RunPlan } from "../run/run-plan.ts";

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

/** Of the safety phase, after one cut. */
const SHARES_KEPT: readonly number[] = [0.5, 0.75, 0.9, 0.97];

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
    const { sequence } = this.plan;
    if (sequence !== undefined) {
      await minimalList(sequence.steps, (steps) =>
        this.#takeIfFailing({ ...this.plan, sequence: { ...sequence, steps } }),
      );
      return;
    }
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
    for (let at = 0; at < candidates.length;) {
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

/**
 * Shortens the safety phase and drops whatever starts after it. The failure may also show sooner: once the replicas
 * must converge, checks find errors that were latent.
 */
function endingEarlier(plan: RunPlan): readonly RunPlan[] {
  return SHARES_KEPT.map((share) => {
    const safetyMs = Math.ceil(plan.safetyMs * share);
    return { ...plan, safetyMs, faults: plan.faults.filter(({ atMs }) => atMs < safetyMs) };
  });
}

/** Plans without one region or one datacenter, and without what refers to it. The last voter is never removed. */
function withoutPlaces(plan: RunPlan): readonly RunPlan[] {
  const regions = plan.topology.regions.map(({ datacenters }) => datacenters);
  const single = datacentersOf(plan.topology).map((datacenter) => [datacenter]);
  return [...regions, ...single].flatMap((datacenters) => {
    const topology = without(plan.topology, datacenters);
    return topology === null ? [] : [restrictedTo(topology, plan)];
  });
}

/** Plans with exact clocks, fewer client operations, or one fault half as long. */
function simplified(plan: RunPlan): readonly RunPlan[] {
  const rightClocks = Object.keys(plan.clocks).length === 0 ? [] : [{ ...plan, clocks: {} }];
  const shorterFaults = plan.faults.flatMap((fault, at) =>
    fault.durationMs < 2
      ? []
      : [{ ...plan, faults: plan.faults.with(at, { ...fault, durationMs: Math.round(fault.durationMs / 2) }) }],
  );
  return [...rightClocks, ...withFewerOperations(plan), ...shorterFaults];
}

/** At most one operation per workload, or two, or four, and so on. */
function withFewerOperations(plan: RunPlan): readonly RunPlan[] {
  const { operationsMax = plan.safetyMs / 100 } = plan; // no workload is drawn with ten operations a second
  return Array.from({ length: Math.ceil(Math.log2(operationsMax)) }, (_, doublings) => ({
    ...plan,
    operationsMax: 2 ** doublings,
  }));
}

function without(topology: Topology, left: readonly DatacenterId[]): Topology | null {
  const regions = topology.regions
    .map(
      (placement): RegionPlacement => ({
        ...placement,
        datacenters: placement.datacenters.filter((id) => !left.includes(id)),
      }),
    )
    .filter(({ datacenters }) => datacenters.length > 0);
  return regions.some(({ region }) => region === topology.primaryRegion) ? { ...topology, regions } : null;
}

/** A region that lost its last datacenter is one of clients only. */
function restrictedTo(topology: Topology, plan: RunPlan): RunPlan {
  const regions = topology.regions.map(({ region }) => region);
  const left = plan.topology.regions.map(({ region }) => region).filter((region) => !regions.includes(region));
  const places = new Set<string>([...regions, ...datacentersOf(topology)]);
  const isPossible = (fault: TimedFault): boolean => placesOf(fault).every((place) => places.has(place));
  return {
    ...plan,
    topology: { ...topology, clientRegions: [...topology.clientRegions, ...left] },
    clocks: Object.fromEntries(Object.entries(plan.clocks).filter(([id]) => places.has(id))),
    faults: plan.faults.filter(isPossible),
  };
}
