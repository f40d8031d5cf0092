// Every mutant is detected by the test or the checker that it names.
import { expect, test } from "vitest";
import { kill } from "../mutants/kill.ts";
import { MUTANTS } from "../mutants/mutants.ts";

/** Every run tries one in so many. */
const SAMPLE_STEP = 20;
/** A checker may need minutes of seeds to kill a mutant, so the sample has only this one of those. */
const SAMPLED_SEARCH = "session-not-waited-for";

for (const [position, mutant] of MUTANTS.entries()) {
  const isSampled = "test" in mutant.killedBy ? position % SAMPLE_STEP === 0 : mutant.name === SAMPLED_SEARCH;
  test(`mutants: ${mutant.name} is killed`, { tags: isSampled ? [] : ["full"] }, () => {
    expect(kill(mutant), mutant.pitfall).not.toBeNull();
  });
}
