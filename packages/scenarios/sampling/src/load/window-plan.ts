// How long the blocks, windows and gaps of a sampled run are.
//
// A run has a budget of simulated time: what its `scale` asks for, or else what fits into a fixed number of operations and bytes. The
// budget is shared equally among the windows that the run is expected to need: a fixed number that are spread over its time, one for
// each phase, and one for each level of load. A cycle is one window with its lead-in. The longest gap is the one that spreads the
// fixed windows evenly. Faults and backlogs come on top of the budget, since they are simulated for as long as they take.
import { sumOf } from "@kvorum/base";
import { type RunPlan, type Scenario, VISIBILITY_PROBE_READS } from "@kvorum/scenario/internals";
import type { Activity, Demand } from "./demand.ts";
import {
  BLOCK,
  EXTRA_WINDOWS,
  FAULT_SETTLE_MS,
  LEAD_IN_MS,
  LOAD_DISTANCE_MAX,
  READS_PER_SECOND_MAX,
  SAMPLE_BUDGET,
  SPIKE_RATE_FACTOR,
  WINDOW_BLOCKS_MIN,
  WINDOWS_AT_CONSTANT_RATE,
} from "./limits.ts";
import { clamp, type Interval, lengthMsOf } from "./sample.ts";

/** Whatever its `scale`, a run simulates this many operations or this share of its time. Fewer would say little about a p99. */
const SAMPLE_MIN = { operations: 20_000, timeShare: 0.15 } as const;
/** How long a growing queue is simulated before time is skipped anyway. */
const STEADY_WAIT = { operations: 40_000, durationMsMin: 2_500, durationMsMax: 20_000 } as const;

export interface WindowSize {
  readonly blockMs: number;
  readonly windowMs: number;
  readonly steadyWaitMsMax: number;
}

export interface WindowPlan {
  /** Windows are shorter in a spike, so that none takes most of the run's operations. */
  readonly sizeAt: (atMs: number) => WindowSize;
  /** 0: no time is skipped. */
  readonly gapMsMax: number;
  /** A forecast of the simulated time. */
  readonly simulatedMs: number;
  /** A forecast of the operations that are simulated around faults. */
  readonly faultOperations: number;
}

/** The share of an activity's operations that a block simulates. */
export function simulatedShareOf(demand: Demand, { isWrite, kind, stream }: Activity, interval: Interval): number {
  const perSecondMax = READS_PER_SECOND_MAX[kind === "eventualRead" ? "eventual" : "other"];
  return isWrite ? 1 : Math.min(1, (perSecondMax * lengthMsOf(interval)) / 1e3 / demand.countOf(stream, interval));
}

/** The mean rate of simulated operations in the interval, per ms. */
export function simulatedRateIn(demand: Demand, interval: Interval): number {
  const operations = sumOf(demand.activities, (it) => it.countIn(interval) * simulatedShareOf(demand, it, interval));
  const probes = demand.probeWritesIn(interval) + VISIBILITY_PROBE_READS * demand.visibilityProbesIn(interval);
  return (operations + probes) / lengthMsOf(interval);
}

export function planWindows(scenario: Scenario, { totalMs, phases }: RunPlan, demand: Demand): WindowPlan {
  const meanPerMs = simulatedRateIn(demand, { fromMs: 0, toMs: totalMs });
  const budgetMs = budgetMsOf(scenario, totalMs, demand);
  // A ramp that returns to earlier rates adds no levels, so at most one rise from zero to its peak counts.
  const levels = sumOf(demand.curves, ({ variation }) => Math.min(1, variation)) / LOAD_DISTANCE_MAX;
  const extraWindows = Math.min(levels, EXTRA_WINDOWS.load.perRun) + phases.length;
  const operationsPerCycle = (budgetMs * meanPerMs) / (WINDOWS_AT_CONSTANT_RATE + extraWindows);
  const cycleMs = sizeFor(meanPerMs, operationsPerCycle).windowMs + LEAD_IN_MS;
  // A window has a minimum length, so a small budget may pay for fewer of them.
  const spreadWindows = Math.min(WINDOWS_AT_CONSTANT_RATE, budgetMs / cycleMs);
  const faultMs = Math.min(totalMs, faultEventsOf(scenario, totalMs) * (FAULT_SETTLE_MS + 2 * cycleMs));
  return {
    sizeAt: (atMs) => {
      const perMs = simulatedRateIn(demand, { fromMs: atMs, toMs: atMs + 1 });
      return sizeFor(Math.max(meanPerMs, perMs / SPIKE_RATE_FACTOR), operationsPerCycle);
    },
    gapMsMax: budgetMs >= totalMs ? 0 : Math.max(0, totalMs / spreadWindows - cycleMs),
    simulatedMs: Math.min(totalMs, (spreadWindows + extraWindows) * cycleMs + faultMs),
    faultOperations: faultMs * meanPerMs,
  };
}

/** The simulated time that all windows share. */
function budgetMsOf({ sampling, scale }: Scenario, totalMs: number, demand: Demand): number {
  const whole = { fromMs: 0, toMs: totalMs };
  const perMs = simulatedRateIn(demand, whole);
  const affordableMs = Math.min(
    SAMPLE_BUDGET.operations / perMs,
    (SAMPLE_BUDGET.plannedOperations * totalMs) / sumOf(demand.curves, (curve) => curve.countIn(whole)),
    (SAMPLE_BUDGET.valueBytes * totalMs) / demand.valueBytesIn(whole),
    SAMPLE_BUDGET.durationMs,
  );
  const leastMs = Math.min(SAMPLE_MIN.operations / perMs, SAMPLE_MIN.timeShare * totalMs, affordableMs);
  const wantedMs = { none: totalMs, preload_only: totalMs, by_size: affordableMs, by_scale: totalMs / scale };
  return clamp(wantedMs[sampling], leastMs, totalMs);
}

function sizeFor(operationsPerMs: number, operationsPerCycle: number): WindowSize {
  const blockMs = Math.round(clamp(BLOCK.operations / operationsPerMs, BLOCK.durationMsMin, BLOCK.durationMsMax));
  const cycleMs = operationsPerCycle && operationsPerCycle / operationsPerMs;
  const steadyWaitMs = STEADY_WAIT.operations / operationsPerMs;
  return {
    blockMs,
    windowMs: blockMs * Math.max(WINDOW_BLOCKS_MIN, Math.floor((cycleMs - LEAD_IN_MS) / blockMs)),
    steadyWaitMsMax: clamp(steadyWaitMs, STEADY_WAIT.durationMsMin, STEADY_WAIT.durationMsMax),
  };
}

/** Injections and healings. */
function faultEventsOf({ timeline }: Scenario, totalMs: number): number {
  return sumOf(timeline, (step) => {
    const repeats = step.kind === "timed" ? (totalMs - step.atMs) / (step.everyMs ?? totalMs) : 0;
    return (step.kind === "random" ? step.count : (step.times ?? repeats)) * (step.forMs === null ? 1 : 2);
  });
}
