export { kvorumImage } from "./image.ts";
export { KvorumCluster, type KvorumClusterOptions } from "./kvorum-cluster.ts";
export { KvorumContainer, StartedKvorumContainer } from "./kvorum-container.ts";
export type { ContainerState, DatacenterStatus, StartedDatacenter } from "./started-datacenter.ts";
export type { ClusterStatus } from "./started-kvorum-cluster.ts";
export { StartedKvorumCluster } from "./started-kvorum-cluster.ts";
