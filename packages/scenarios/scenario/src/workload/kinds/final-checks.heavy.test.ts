// The workloads whose checks the simulator's mutants rely on pass on a correct cluster, and fail on one that skips their feature.
import type { ClusterKv } from "@kvorum/cluster";
import { outcomeOf } from "@kvorum/report";
import { expect, test } from "vitest";
import { startSim, withMethods } from "../../testing/sim-context.ts";

const CASES: readonly (readonly [string, (client: ClusterKv) => Partial<ClusterKv>])[] = [
  ["expiry", (client) => ({ set: (key, value) => client.set(key, value, { expireIn: 1 }) })],
  ["database", () => ({ dropDatabase: async () => {} })],
];

test.each(CASES)("%s workload: passes, and fails against a broken store", async (kind, broken) => {
  const options = { workload: { kind, ratePerSecond: 20 }, durationMs: 1_000 };
  await using correct = await startSim(options);
  await correct.play();
  expect(correct.driver.checks.map(outcomeOf)).toEqual(["passed"]);
  await using wrong = await startSim({ ...options, disturb: (client) => withMethods(client, broken(client)) });
  await wrong.play();
  expect(wrong.driver.checks.map(outcomeOf)).toEqual(["failed"]);
});
