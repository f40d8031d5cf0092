// kvorum/testcontainers: runs a datacenter or a whole cluster in containers for the duration of a test.
export {
  type ClusterStatus,
  type ContainerState,
  type DatacenterStatus,
  KvorumCluster,
  type KvorumClusterOptions,
  KvorumContainer,
  kvorumImage,
  type StartedDatacenter,
  StartedKvorumCluster,
  StartedKvorumContainer,
} from "@kvorum/testcontainers";
export { createTopology, type Topology } from "@kvorum/wan";
