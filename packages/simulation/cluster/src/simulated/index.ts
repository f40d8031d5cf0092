export type { ClusterListener, SimMessage, TrafficObserver } from "./cluster-listener.ts";
export { type CreateClusterOptions, createCluster, topologyFrom } from "./create-cluster.ts";
export type { ClockSettings } from "./datacenter-clock.ts";
export type { DatacenterStatus } from "./datacenter-status.ts";
export type { ClientOptions, EmulatedCluster, LinkDirection, ObservedDatacenter } from "./emulated-cluster.ts";
export type { SimClient } from "./sim-client.ts";
export { createSimCluster, SimCluster } from "./sim-cluster.ts";
export type { SimDatacenter } from "./sim-datacenter.ts";
export { VirtualTime } from "./virtual-time.ts";
