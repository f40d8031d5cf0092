// No planted failure passes, and no correct twin fails. KVORUM_VERDICT_SEEDS=1..200 tries more seeds.
import { seedsOf } from "@kvorum/runtime/testing";
import { expect, test } from "vitest";
import { drawPlans, filesOf, findVerdict, type Plan } from "./planted-failures.ts";
import { PROGRAM, Project } from "./project.ts";

const DRAWN = seedsOf("KVORUM_VERDICT_SEEDS", "1..20").map(drawPlans);
const TIMEOUT = { timeout: 120_000 + 5_000 * DRAWN.length };

interface Summary {
  readonly scenario: string;
  readonly ok: boolean;
  readonly failed: unknown;
}

/** One command runs them all, since a process takes longer to start than a script to run. */
async function runAll(plans: readonly Plan[]) {
  using project = new Project(Object.assign({}, ...plans.map(filesOf)));
  const scripts = plans.map(({ name }) => `${name}.mjs`);
  const words = ["run", ...scripts, "--on", "sim", "--seeds", "1..1", "--json"];
  const { stdout, stderr, exitCode } = await project.run(["node", PROGRAM, ...words]);
  expect(exitCode, stderr).toBeOneOf([0, 1]);
  const document = JSON.parse(stdout);
  const summaries: readonly Summary[] = document.scenarios ?? [document];
  const results = plans.map((plan) => {
    const { ok, failed } = summaries.find(({ scenario }) => scenario === plan.name) ?? {};
    return { plan, ok, failed, expected: findVerdict(plan, project.read(`${plan.name}.tally`)) };
  });
  return { exitCode, results };
}

test("a script fails if, and only if, its tally has a failure that no fault explains", TIMEOUT, async () => {
  const { exitCode, results } = await runAll(DRAWN.map(({ planted }) => planted));
  const wrong = results.filter(({ ok, expected }) => expected !== null && ok !== (expected === "passes"));
  expect(wrong.map((it) => JSON.stringify(it))).toEqual([]);
  const kindsOf = (list: typeof results) => new Set(list.map(({ plan }) => plan.kind));
  expect(kindsOf(results.filter(({ expected }) => expected === "fails"))).toEqual(kindsOf(results));
  expect(exitCode).toBe(1);
});

test("a twin that handles its failure, or bounds it, passes", TIMEOUT, async () => {
  const { exitCode, results } = await runAll(DRAWN.map(({ twin }) => twin));
  expect(results.filter(({ ok }) => !ok).map((it) => JSON.stringify(it))).toEqual([]);
  expect(exitCode).toBe(0);
});
