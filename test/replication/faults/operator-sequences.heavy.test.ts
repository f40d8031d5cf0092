import { decodeRegression, drawRunPlan, encodeRegression, run } from "@kvorum/fault-search";
import { expect, test } from "vitest";

const draw = (seed: number) => drawRunPlan({ seed, safetyMs: 1, isSequence: true });

test.for([1, 2, 3, 4, 5, 6])("operator sequences: seed %i keeps the four properties", async (seed) => {
  const { violations, operations } = await run(draw(seed));
  expect(violations).toEqual([]);
  expect(operations).toBeGreaterThan(0);
});

test("operator sequences: a replay file reproduces the run", async () => {
  const { plan } = decodeRegression(encodeRegression({ found: "", judge: "", plan: draw(12) }), "file");
  expect((await run(plan)).traceHash).toBe((await run(draw(12))).traceHash);
});
