// The shrinker on toy failures, whose minimal reproductions are known.

import { mustExist } from "@kvorum/base";
import { minimalList } from "@kvorum/runtime";
import { datacentersOf, findPreset } from "@kvorum/wan";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { SHRINK_RUNS_MAX } from "../limits.ts";
import { drawRunPlan, type RunPlan } from "../run/run-plan.ts";
import { shrink } from "./shrink.ts";

const PLAN = drawRunPlan({ seed: 3, safetyMs: 600_000, topology: mustExist(findPreset("deploy"), "deploy") });
const shouldContinue = async (): Promise<boolean> => true;

test("minimal list: exactly what is needed stays, in its order", async () => {
  await fc.assert(
    fc.property(fc.uniqueArray(fc.integer(), { minLength: 1 }), fc.context(), async (items, context) => {
      const needed = items.filter((_, i) => i % 3 === 1);
      context.log(`needed: ${needed.join()}`);
      const kept = await minimalList(items, async (part) => needed.every((item) => part.includes(item)));
      expect(kept).toEqual(needed);
    }),
  );
});

test("shrink: leaves the faults, workloads and datacenters that the failure needs", async () => {
  const [first, second] = [mustExist(PLAN.faults[4], "fault"), mustExist(PLAN.faults[9], "fault")];
  const workload = mustExist(PLAN.workloads.at(-1), "workload").name;
  const sameFault = (a: RunPlan["faults"][number], b: RunPlan["faults"][number]): boolean =>
    a.kind === b.kind && a.atMs === b.atMs;
  const failsLikewise = async (plan: RunPlan): Promise<boolean> =>
    [first, second].every((needed) => plan.faults.some((fault) => sameFault(fault, needed))) &&
    plan.workloads.some(({ name }) => name === workload) &&
    datacentersOf(plan.topology).length >= 2;
  const { plan, runs, isCutShort } = await shrink({ plan: PLAN, failsLikewise, shouldContinue });
  expect(plan.faults.map(({ kind, atMs }) => [kind, atMs])).toEqual(
    [first, second].map(({ kind, atMs }) => [kind, atMs]),
  );
  expect(plan.workloads.map(({ name }) => name)).toEqual([workload]);
  expect(plan.operationsMax).toBe(1);
  expect(plan.clocks).toEqual({});
  expect(datacentersOf(plan.topology).length).toBeLessThanOrEqual(4);
  expect(isCutShort).toBe(false);
  expect(runs).toBeLessThan(SHRINK_RUNS_MAX / 2);
});

test("shrink: no plan is run twice", async () => {
  const plans: string[] = [];
  const failsLikewise = async (plan: RunPlan): Promise<boolean> => {
    plans.push(JSON.stringify(plan));
    return plan.faults.length >= 3;
  };
  await shrink({ plan: PLAN, failsLikewise, shouldContinue });
  expect(new Set([JSON.stringify(PLAN), ...plans]).size).toBe(plans.length + 1);
});

test("shrink: stays within its run budget", async () => {
  let runs = 0;
  const failsLikewise = async (): Promise<boolean> => {
    runs += 1;
    return false;
  };
  const shrunk = await shrink({ plan: PLAN, failsLikewise, shouldContinue, runsMax: 7 });
  expect([runs, shrunk.runs, shrunk.plan, shrunk.isCutShort]).toEqual([7, 7, PLAN, true]);
});

test("shrink: when stopped, returns the smallest plan so far", async () => {
  const failing: RunPlan[] = [];
  const { plan, runs, isCutShort } = await shrink({
    plan: PLAN,
    failsLikewise: async (candidate) => {
      failing.push(candidate);
      return true;
    },
    shouldContinue: async (soFar) => soFar.runs < 3,
  });
  expect([plan, runs, isCutShort]).toEqual([failing[2], 3, true]);
});
