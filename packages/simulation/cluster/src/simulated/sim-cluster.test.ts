import { mustExist } from "@kvorum/base";
import { findPreset } from "@kvorum/wan";
import { testCluster } from "../testing/cluster-contract.ts";
import { createSimCluster } from "./sim-cluster.ts";

const topology = mustExist(findPreset("deploy"), "deploy");

testCluster("simulated cluster, virtual time", {
  open: () => createSimCluster({ topology, seed: 1, regionLeaseMs: null }),
  hasProcesses: true,
});
