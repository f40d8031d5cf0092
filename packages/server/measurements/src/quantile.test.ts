import { expect, test } from "vitest";
import { medianOf, quantileOf } from "./quantile.ts";

test("quantileOf: percentile N of the values 1 to 100 is N", () => {
  const values = Array.from({ length: 100 }, (_, i) => i + 1);
  expect([0, 0.5, 0.99, 0.999, 1].map((share) => quantileOf(values, share))).toEqual([1, 50, 99, 100, 100]);
});

test("medianOf: it is the lower middle value, in any order of the input", () => {
  expect([[], [7], [10, 9], [10, 2, 9]].map(medianOf)).toEqual([null, 7, 9, 9]);
});
