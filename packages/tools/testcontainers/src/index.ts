export { kvorumImage } from "./image.ts";
export { KvorumCluster, type KvorumClusterOptions } from "./kvorum-cluster.ts";
export { KvorumContainer, StartedKvorumContainer } from "./kvorum-container.ts";
export type { ContainerState, StartedDatacenter } from "./started-datacenter.ts";
export type { ClusterStatus, DatacenterStatus } from "./started-kvorum-cluster.ts";
export { StartedKvorumCluster } from "./started-kvorum-cluster.ts";
