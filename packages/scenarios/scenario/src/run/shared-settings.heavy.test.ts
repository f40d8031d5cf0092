import { createSimCluster } from "@kvorum/sim-cluster";
import { topologyFrom } from "@kvorum/wan";
import { expect, test } from "vitest";
import { expectationSchema } from "../expectation/expectation-schema.ts";
import { loadScenario } from "../loading/parse-scenario.ts";
import { runScenario } from "./run-scenario.ts";

const topology = topologyFrom("deploy");
const scenario = loadScenario(`
name: shared
duration: 2s
workloads: [{ clientRegion: europe-west3, ratePerSecond: 20, mix: { write: 50, eventualRead: 50 }, keys: { count: 2 }, preload: true }]`);

test("shared settings: a run passes under the owner's adversary, however long its bound is", async () => {
  await using cluster = await createSimCluster({ topology, seed: 1 });
  await cluster.setAdversary(60_000);
  const { checks, conditions } = await runScenario({ scenario, cluster, command: "", version: "" });
  expect(checks.filter(({ ok }) => !ok)).toEqual([]);
  expect(conditions?.after).toEqual([expect.stringContaining("adversary")]);
});

test("shared settings: a run that the owner's partition ends names it", async () => {
  await using cluster = await createSimCluster({ topology, seed: 1 });
  await cluster.inflict({ kind: "partition", a: "asia-southeast1", b: null, oneWay: false });
  await expect(runScenario({ scenario, cluster, command: "", version: "" })).rejects.toThrow(
    /before this run: asia-southeast1 and/,
  );
});

test("shared settings: a missed bound on lag names the owner's fault", async () => {
  await using cluster = await createSimCluster({ topology, seed: 1 });
  await cluster.inflict({ kind: "slow-link", a: "us-east4", b: "europe-west3", rttMs: 400 });
  const expectations = [
    expectationSchema.parse({ metric: "replicationLagMs", region: "europe-west3", percentile: "p50", below: 100 }),
  ];
  const { checks } = await runScenario({ scenario: { ...scenario, expectations }, cluster, command: "", version: "" });
  expect(checks[0]?.detail).toMatch(/exceeded 100 ms at europe-west3-a.*before the run.*is 400 ms/);
});
