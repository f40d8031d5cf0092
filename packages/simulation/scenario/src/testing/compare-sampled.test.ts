// Two of the scenarios of test/simulation/sampled-accuracy.test.ts.
import { expect, test } from "vitest";
import { runBothWays } from "./compare-sampled.ts";

test.for([64, 66])(
  "sampling: the generated scenario %i agrees with its whole run",
  { timeout: 120_000 },
  async (seed) => {
    const values = await runBothWays(seed);
    expect(values.length).toBeGreaterThan(80);
    expect(values.filter(({ agrees }) => !agrees).length).toBeLessThan(0.05 * values.length);
    expect(values.filter(({ isWronglyPassed }) => isWronglyPassed)).toEqual([]);
  },
);
