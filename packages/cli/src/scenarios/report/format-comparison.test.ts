import { expect, test } from "vitest";
import { createPaint } from "../../output/paint.ts";
import { formatComparison } from "./format-comparison.ts";

test("formatComparison: a percentile among failed operations has no value and no ratio", () => {
  const common = { region: "us-east4", countA: 100, failedA: [], distance: null };
  const p50 = { a: 50, b: 50, ratio: 1, beyondNoise: false };
  const p99 = { a: 50, b: 5_000, ratio: 100, beyondNoise: true };
  const figures = [
    { ...common, figure: "writeMs", countB: 90, failedB: ["p99"], p50, p99 },
    { ...common, figure: "listMs", countB: 0, failedB: ["p50", "p99"], p50: null, p99: null },
  ] as const;
  const text = formatComparison(
    {
      verdicts: { a: "passed", b: "passed" },
      cautions: [],
      figures,
      shares: [],
      events: [],
      checksChanged: [],
      isDifferent: true,
    },
    createPaint(false),
  );
  expect(text).toMatch(/writeMs .* 50.0 ms → 50.0 ms +1.00 +50.0 ms → failed +– ≠/);
  expect(text).toMatch(/listMs .* failed in B +failed in B/);
});
