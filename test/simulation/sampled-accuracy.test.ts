// Generated scenarios run whole and sampled, and the sampled reports must agree within 10% or within their stated ranges.
//   KVORUM_BUSY_SEEDS=21..40 npx vitest run test/simulation/sampled-accuracy -t capacity     validate on other seeds
// @module-tag full
import { medianOf } from "@kvorum/measurements";
import { expect, test } from "vitest";
import {
  type ComparedValue,
  runBothWays,
  runBusyBothWays,
} from "../../packages/simulation/scenario/src/testing/compare-sampled.ts";

const [FIRST = 1, LAST = 20] = process.env.KVORUM_BUSY_SEEDS?.split("..").map(Number) ?? [];
/** A test takes up to 20 minutes of CPU time, and .ci/run gives it only what its other stages leave. */
const TIMEOUT_MS = 7_200_000;

test("sampling: 95% of each metric's values agree in 100 scenarios", { timeout: TIMEOUT_MS }, async () => {
  const values = [];
  for (let seed = 1; seed <= 100; seed++) {
    values.push(...(await runBothWays(seed)));
  }
  const byMetric = [...Map.groupBy(values, ({ metric }) => metric).values()];
  const missed = byMetric.flatMap((all) => {
    const wrong = all.filter(({ agrees }) => !agrees);
    return wrong.length > 0.05 * all.length ? wrong : [];
  });
  console.info(summaryOf(values));
  expect(byMetric.length).toBeGreaterThan(120);
  expect.soft(missed.map(({ text }) => text)).toEqual([]);
  expect.soft(values.filter(({ isWronglyPassed }) => isWronglyPassed).map(({ text }) => text)).toEqual([]);
  expect(medianRangeOf(values)).toBeLessThan(0.15);
});

test(`sampling: 90% of the values agree near a capacity, in seeds ${FIRST} to ${LAST}`, {
  timeout: TIMEOUT_MS,
}, async () => {
  const values = [];
  for (let seed = FIRST; seed <= LAST; seed++) {
    const found = await runBusyBothWays(seed);
    console.info(
      [`seed ${seed}: ${summaryOf(found)}`, ...found.flatMap(({ agrees, text }) => (agrees ? [] : text))].join("\n  "),
    );
    values.push(...found);
  }
  console.info(summaryOf(values));
  expect.soft(values.filter(({ agrees }) => agrees).length / values.length).toBeGreaterThanOrEqual(0.9);
  expect.soft(values.filter(({ isWronglyPassed }) => isWronglyPassed).map(({ text }) => text)).toEqual([]);
  expect(medianRangeOf(values)).toBeLessThan(0.25);
});

function medianRangeOf(values: readonly ComparedValue[]): number {
  return medianOf(values.map(({ uncertainty }) => uncertainty)) ?? Infinity;
}

function summaryOf(values: readonly ComparedValue[]): string {
  const [agreeing, range] = [values.filter(({ agrees }) => agrees).length / values.length, medianRangeOf(values)].map(
    (share) => (100 * share).toFixed(1),
  );
  return `${agreeing}% of ${values.length} values are within 10% or their range; the median range is ±${range}%`;
}
