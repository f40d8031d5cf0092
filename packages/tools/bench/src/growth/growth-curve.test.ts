import { expect, test } from "vitest";
import { growthReport } from "./growth-curve.ts";
import { growthPage } from "./growth-page.ts";

const CURVE = {
  name: "writes",
  against: "keys",
  unit: "per s",
  points: [
    { size: 10_000, value: 2_000 },
    { size: 1_000_000, value: 1_500 },
  ],
} as const;

test("growthReport: every point is compared with the smallest size of its curve", () => {
  const { rows } = growthReport([CURVE]);
  expect(rows).toEqual([
    { name: "writes, keys: 10,000", unit: "per s", value: 2_000, floor: null, ratio: null },
    { name: "writes, keys: 1,000,000", unit: "per s", value: 1_500, floor: 2_000, ratio: 0.75 },
  ]);
});

test("growthPage: each curve has a chart, and its values as a text alternative", () => {
  const page = growthPage([CURVE, { ...CURVE, name: "reads" }]);
  expect(page.match(/<svg/g)).toHaveLength(2);
  expect(page).toContain("reads, against keys");
  expect(page).toContain('aria-label="10000 keys: 2000 per s, 1000000 keys: 1500 per s"');
});
