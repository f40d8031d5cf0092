// Every mutant is detected by the test or the checker that it names.
import { expect, test } from "vitest";
import { kill } from "../mutants/kill.ts";
import { MUTANTS } from "../mutants/mutants.ts";

/** Every run tries one in so many of those that a test kills. A checker may need minutes of seeds to kill one. */
const SAMPLE_STEP = 20;

for (const [position, mutant] of MUTANTS.entries()) {
  const isSampled = "test" in mutant.killedBy && position % SAMPLE_STEP === 0;
  test(`mutants: ${mutant.name} is killed`, { tags: isSampled ? [] : ["full"] }, () => {
    expect(kill(mutant), mutant.pitfall).not.toBeNull();
  });
}
