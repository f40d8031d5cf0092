import { mustExist } from "@kvorum/base";
import { testCluster } from "@kvorum/cluster/testing/cluster-contract";
import { findPreset } from "@kvorum/wan";
import { createSimCluster } from "./sim-cluster.ts";

const topology = mustExist(findPreset("deploy"), "deploy");

testCluster("simulated cluster, virtual time", {
  open: () => createSimCluster({ topology, seed: 1, regionLeaseMs: null }),
  hasProcesses: true,
});
