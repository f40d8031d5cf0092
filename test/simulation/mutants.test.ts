// Every mutant is detected by the test or the checker that it names.
import { expect, test } from "vitest";
import { kill } from "../mutants/kill.ts";
import { MUTANTS } from "../mutants/mutants.ts";

test.for(MUTANTS)("mutant $name is killed", (mutant) => {
  expect(kill(mutant), mutant.pitfall).not.toBeNull();
});
