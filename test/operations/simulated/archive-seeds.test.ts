// @module-tag full
import { expect, test } from "vitest";
import { runSeed } from "../archive/seeded-run.ts";

const [FIRST = 1, LAST = 500] = process.env.KVORUM_ARCHIVE_SEEDS?.split("..").map(Number) ?? [];
const OUTCOMES = ["restored", "refused", "choice", "drained", "gap", "lost", "removed", "merged"];

test(`archive: seeds ${FIRST} to ${LAST} restore what each history held`, async () => {
  const counts = new Map<string, number>();
  for (let seed = FIRST; seed <= LAST; seed++) {
    await runSeed(seed, counts);
  }
  expect([...counts.keys()]).toEqual(expect.arrayContaining(LAST - FIRST < 50 ? ["restored"] : OUTCOMES));
});
