// How long the blocks, windows and gaps of a sampled run are, from its size.
import { sumOf } from "@kvorum/base";
import { VISIBILITY_PROBE_READS } from "../limits.ts";
import type { RunPlan } from "../schema/run-plan.ts";
import type { Scenario } from "../schema/scenario-schema.ts";
import type { Activity, Demand } from "./demand.ts";
import {
  BLOCK,
  EXTRA_WINDOWS,
  FAULT_SETTLE_MS,
  LEAD_IN_MS,
  RATE_CHANGE_SHARE_MAX,
  READS_PER_SECOND_MAX,
  SAMPLE_BUDGET,
  SAMPLE_MIN,
  SPIKE_RATE_FACTOR,
  STEADY_WAIT,
  WINDOW_BLOCKS_MIN,
  WINDOWS_AT_CONSTANT_RATE,
} from "./limits.ts";
import { clamp, type Interval, lengthMsOf } from "./sample.ts";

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
  const whole = { fromMs: 0, toMs: totalMs };
  const perMs = simulatedRateIn(demand, whole);
  const affordableMs = Math.min(
    SAMPLE_BUDGET.operations / perMs,
    (SAMPLE_BUDGET.valueBytes * totalMs) / demand.valueBytesIn(whole),
    SAMPLE_BUDGET.durationMs,
  );
  const leastMs = Math.min(SAMPLE_MIN.operations / perMs, SAMPLE_MIN.timeShare * totalMs, affordableMs);
  const wantedMs = { none: totalMs, preload_only: totalMs, by_size: affordableMs, by_scale: totalMs / scenario.scale };
  const budgetMs = clamp(wantedMs[scenario.sampling], leastMs, totalMs);
  const rateChanges = Math.max(0, ...demand.curves.map(({ variation }) => variation / RATE_CHANGE_SHARE_MAX));
  const windows = WINDOWS_AT_CONSTANT_RATE + Math.min(rateChanges, EXTRA_WINDOWS.overRun) + phases.length;
  const sizeFor = (ratePerMs: number): WindowSize => {
    const blockMs = Math.round(clamp(BLOCK.operations / ratePerMs, BLOCK.durationMsMin, BLOCK.durationMsMax));
    const shareMs = (budgetMs / windows) * (perMs / ratePerMs || 1);
    return {
      blockMs,
      windowMs: blockMs * Math.max(WINDOW_BLOCKS_MIN, Math.floor((shareMs - LEAD_IN_MS) / blockMs)),
      steadyWaitMsMax: clamp(STEADY_WAIT.operations / ratePerMs, STEADY_WAIT.durationMsMin, STEADY_WAIT.durationMsMax),
    };
  };
  const cycleMs = sizeFor(perMs).windowMs + LEAD_IN_MS;
  const cycles = Math.min(WINDOWS_AT_CONSTANT_RATE, budgetMs / cycleMs);
  const faultMs = Math.min(totalMs, faultEventsOf(scenario, totalMs) * (FAULT_SETTLE_MS + 2 * cycleMs));
  return {
    sizeAt: (atMs) =>
      sizeFor(Math.max(perMs, simulatedRateIn(demand, { fromMs: atMs, toMs: atMs + 1 }) / SPIKE_RATE_FACTOR)),
    gapMsMax: budgetMs >= totalMs ? 0 : Math.max(0, totalMs / cycles - cycleMs),
    simulatedMs: Math.min(totalMs, (windows - WINDOWS_AT_CONSTANT_RATE + cycles) * cycleMs + faultMs),
    faultOperations: faultMs * perMs,
  };
}

/** Injections and healings. */
function faultEventsOf({ timeline }: Scenario, totalMs: number): number {
  return sumOf(timeline, (step) => {
    const repeats = step.kind === "timed" ? (totalMs - step.atMs) / (step.everyMs ?? totalMs) : 0;
    return (step.kind === "random" ? step.count : (step.times ?? repeats)) * (step.forMs === null ? 1 : 2);
  });
}
