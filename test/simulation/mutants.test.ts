// Every old bug that is brought back is caught by the judge that is named for it, on a seed that passes without the bug.
import { join } from "node:path";
import { expect, test } from "vitest";
import { CORPUS_SEED_MAX, runTool, sim } from "../support/run-tool.ts";

const MUTANTS_MIN = 30;

interface MutantResult {
  readonly mutant: string;
  readonly seed: number;
  readonly killed: boolean;
}

test("mutants: each old bug is caught by the judge that is named for it, and by nobody when it is not there", () => {
  const lines = runTool(join("tools", "sim-mutant.mjs"), "--all", "--json").trim().split("\n");
  const results = lines.map((line): MutantResult => JSON.parse(line));
  expect(results.filter(({ killed }) => !killed)).toEqual([]);
  expect(results.length).toBeGreaterThanOrEqual(MUTANTS_MIN);
  // The corpus has run the others.
  const seedsElsewhere = results.map(({ seed }) => seed).filter((seed) => seed > CORPUS_SEED_MAX);
  const failures = seedsElsewhere.map((seed) => sim<{ readonly failure: unknown }>("--seed", String(seed)).failure);
  expect(failures.filter((failure) => failure !== null)).toEqual([]);
});
