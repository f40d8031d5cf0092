import { expect, test } from "vitest";
import { createProgressListener } from "./report-races.ts";

test("races: the progress says once that each request runs alone, also across a restart", () => {
  const shown: string[] = [];
  const onProgress = createProgressListener({ show: (message) => shown.push(message), clear: () => {} });
  const steps = [
    ["a", 0, 0],
    ["a b", 0, 2],
    ["a", 0, 2],
    ["a", 0, 0],
    ["b b", 1, 2],
    ["a", 2, 2],
  ] as const;
  for (const [names, pairsDone, pairs] of steps) {
    onProgress({ names: names.split(" "), pairsDone, pairs });
  }
  expect(shown).toEqual([
    "running each alone",
    "pair 1 of 2: a + b",
    "pair 2 of 2: b + b",
    "checking strong reads and failed calls",
  ]);
});
