// Generated scenarios run whole and sampled, and the sampled reports must agree within 10% or within their stated ranges.
// @module-tag full
import { medianOf } from "@kvorum/measurements";
import { expect, test } from "vitest";
import { runBothWays } from "../../packages/simulation/scenario/src/testing/compare-sampled.ts";

test("sampling: 95% of each metric's values agree in 100 scenarios", { timeout: 3_600_000 }, async () => {
  const values = [];
  for (let seed = 1; seed <= 100; seed++) {
    values.push(...(await runBothWays(seed)));
  }
  const byMetric = [...Map.groupBy(values, ({ metric }) => metric).values()];
  const missed = byMetric.flatMap((all) => {
    const wrong = all.filter(({ agrees }) => !agrees);
    return wrong.length > 0.05 * all.length ? wrong : [];
  });
  const median = medianOf(values.map(({ uncertainty }) => uncertainty));
  console.info(
    `${values.filter(({ agrees }) => agrees).length} of ${values.length} values agree; median uncertainty ${median}`,
  );
  expect(byMetric.length).toBeGreaterThan(120);
  expect.soft(missed.map(({ text }) => text)).toEqual([]);
  expect.soft(values.filter(({ isWronglyPassed }) => isWronglyPassed).map(({ text }) => text)).toEqual([]);
  expect(median).toBeLessThan(0.15);
});
