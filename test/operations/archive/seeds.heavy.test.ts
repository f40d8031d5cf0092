import { expect, test } from "vitest";
import { runSeed } from "./seeded-run.ts";

test("archive: a few seeded runs restore what each history held", async () => {
  const counts = new Map<string, number>();
  for (const seed of [1, 2, 3]) {
    await runSeed(seed, counts);
  }
  expect(counts.get("restored")).toBeGreaterThan(50);
});
