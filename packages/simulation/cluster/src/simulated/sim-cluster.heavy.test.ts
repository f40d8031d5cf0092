import { mustExist } from "@kvorum/base";
import { testCluster } from "@kvorum/cluster/testing/cluster-contract";
import { findPreset } from "@kvorum/wan";
import { expect, test } from "vitest";
import { createSimCluster } from "./sim-cluster.ts";

const topology = mustExist(findPreset("deploy"), "deploy");

testCluster("simulated cluster, virtual time", {
  open: () => createSimCluster({ topology, seed: 1, regionLeaseMs: null }),
  hasProcesses: true,
});

test("startAtMs: the cluster's clock and its datacenters start at that date", async () => {
  const startAtMs = Date.UTC(2028, 1, 29);
  await using cluster = await createSimCluster({ topology, seed: 1, startAtMs });
  const expectedMs = startAtMs + cluster.clock.nowMs();
  expect([cluster.clock.wallMs(), cluster.time.clock.wallNow()]).toEqual([expectedMs, expectedMs]);
});
