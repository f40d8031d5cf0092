import { seedsOf } from "@kvorum/runtime/testing";
import { expect, test } from "vitest";
import { runSeeds } from "./seeded-run.ts";

const SEEDS = seedsOf("KVORUM_ROUTING_SEEDS", "1..25");
const [FIRST = 1] = SEEDS;
const LAST = FIRST + SEEDS.length - 1;

test(`routing: with seeds ${FIRST} to ${LAST}, a call takes the path that exists`, {
  timeout: 60_000 + 2_000 * SEEDS.length,
}, async () => {
  const { failures, calls, phases, inconclusive } = await runSeeds({ first: FIRST, last: LAST });
  expect(failures, "replay seed N with KVORUM_ROUTING_SEEDS=N..N npx vitest run test/clients/routing").toEqual([]);
  expect(calls).toBeGreaterThan(5 * (SEEDS.length - 1));
  expect(inconclusive).toBeLessThanOrEqual(phases / 20);
});
