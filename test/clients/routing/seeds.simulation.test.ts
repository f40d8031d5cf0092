import { expect, test } from "vitest";
import { runSeeds } from "./seeded-run.ts";

const [FIRST = 1, LAST = 25] = process.env.KVORUM_ROUTING_SEEDS?.split("..").map(Number) ?? [];
const COUNT = LAST - FIRST + 1;

test(`routing: with seeds ${FIRST} to ${LAST}, a call takes the path that exists`, {
  timeout: 60_000 + 2_000 * COUNT,
}, async () => {
  const { failures, calls, phases, inconclusive } = await runSeeds({ first: FIRST, last: LAST });
  expect(failures, "replay seed N with KVORUM_ROUTING_SEEDS=N..N npx vitest run test/clients/routing").toEqual([]);
  expect(calls).toBeGreaterThan(5 * (COUNT - 1));
  expect(inconclusive).toBeLessThanOrEqual(phases / 20);
});
