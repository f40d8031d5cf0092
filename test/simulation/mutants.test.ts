// Every mutant is detected by the test or the checker that it names.
import { expect, test } from "vitest";
import { kill } from "../mutants/kill.ts";
import { MUTANTS } from "../mutants/mutants.ts";

/** Every run tries one in so many. */
const SAMPLE_STEP = 8;

for (const [position, mutant] of MUTANTS.entries()) {
  test(`mutants: ${mutant.name} is killed`, { tags: position % SAMPLE_STEP === 0 ? [] : ["full"] }, () => {
    expect(kill(mutant), mutant.pitfall).not.toBeNull();
  });
}
