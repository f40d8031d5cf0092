export type { LinkDirection } from "@kvorum/cluster/portable";
export type { DatacenterStatus, ObservedDatacenter } from "@kvorum/sim-cluster";
export { type CreateClusterOptions, createCluster } from "./emulated/create-cluster.ts";
export type { ClientOptions, EmulatedCluster } from "./emulated/emulated-cluster.ts";
