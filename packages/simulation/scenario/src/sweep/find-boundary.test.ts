import { expect, test } from "vitest";
import { findBoundary } from "./find-boundary.ts";
import type { SettingRange } from "./setting-values.ts";

const RANGE: SettingRange = { low: 10, high: 160, kind: "number" };

function search(passes: (value: number) => boolean, range = RANGE): ReturnType<typeof findBoundary> {
  return findBoundary(range, async (values) => values.map((value) => passes(Number(value))));
}

test("findBoundary: brackets the boundary within 3%, whichever end fails", async () => {
  expect(await search((value) => value < 97)).toMatchObject({ passes: 96.3, value: 98.2, monotonic: true });
  expect(await search((value) => value > 97)).toMatchObject({ passes: 98.2, value: 96.3, monotonic: true });
});

test("findBoundary: an integer setting ends at two neighbours", async () => {
  const range = { low: 1, high: 16, kind: "integer" } as const;
  expect(await search((value) => value <= 5, range)).toMatchObject({ passes: 5, value: 6 });
});

test("findBoundary: says when the outcome changes more than once, or never", async () => {
  expect(await search((value) => value < 50 || value > 120)).toMatchObject({
    monotonic: false,
    otherChanges: [[100, 130]],
  });
  expect(await search(() => true)).toMatchObject({ outcome: "always_passes" });
  expect(await search(() => false)).toMatchObject({ outcome: "always_fails" });
});

test("findBoundary: an interrupted search has no result", async () => {
  expect(
    await findBoundary(RANGE, async (values) => (values.length > 1 ? values.map((_, i) => i < 2) : null)),
  ).toBeNull();
});
