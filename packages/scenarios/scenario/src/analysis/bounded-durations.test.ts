import { expect, test } from "vitest";
import { BoundedDurations } from "./bounded-durations.ts";

/** Each sample is its lower and its upper bound. */
function durationsOf(samples: readonly (readonly [number, number])[]): BoundedDurations {
  const durations = new BoundedDurations();
  for (const [lowMs, highMs] of samples) {
    durations.record(lowMs, highMs);
  }
  return durations;
}

/** A histogram has three significant digits. */
const about = (ms: number) => expect.toSatisfy((found: number) => Math.abs(found - ms) <= ms / 1_000);

test.for([
  ["an exact sample counts as it is", [70, 70], 70],
  ["an inexact sample counts at its upper bound", [30, 70], 70],
  ["an entry that never arrived counts with the time that it was missing", [5_000, Infinity], 5_000],
] as const)("shown: %s", ([, sample, maxMs]) => {
  const { shown } = durationsOf([[10, 10], sample]);
  expect(shown.distribution()).toMatchObject({ count: 2, min: about(10), max: about(maxMs) });
});

test("shown: omits a sample of which nothing is known", () => {
  expect(durationsOf([[0, Infinity]]).shown.count).toBe(0);
});

test("shown: reading it adds no sample", () => {
  const durations = durationsOf([[30, 70]]);
  expect([durations.shown.count, durations.shown.count]).toEqual([1, 1]);
});

test.for([
  ["exact samples leave nothing open", [70, 70], undefined],
  ["an inexact sample that cannot change a percentile leaves nothing open", [10, 10.001], undefined],
  ["an inexact sample opens the percentiles that it decides", [30, 70], [about(30), about(70)]],
  ["an entry that never arrived leaves them without an upper bound", [5_000, Infinity], [about(5_000), null]],
] as const)("boundsAs: %s", ([, sample, bounds]) => {
  // Of a hundred samples, only these two percentiles depend on the longest.
  const durations = durationsOf([...Array(99).fill([10, 10]), sample]);
  expect(durations.boundsAs("lagMs")).toStrictEqual(bounds ? { "lagMs.p999": bounds, "lagMs.max": bounds } : {});
});

test("inexactCount: counts the samples whose bounds differ", () => {
  const samples = [10, 20, Infinity].map((highMs) => [10, highMs] as const);
  expect(durationsOf(samples).inexactCount).toBe(2);
});
