export {
  auditOf,
  type ClientOptions,
  type Cluster,
  type ClusterClock,
  type ClusterKv,
  type ClusterNode,
  type ClusterNodeStatus,
  type ClusterStatus,
  type DatacenterStatus,
  type Failover,
  type FailoverRequest,
  type LinksInForce,
  type Run,
  type SlowDisks,
} from "./cluster.ts";
export { COMPOSE_CLUSTER, readComposeCluster } from "./containers/compose-cluster.ts";
export { findComposeLeftover } from "./containers/compose-leftover.ts";
export { ComposeSite, EMPTY_DATA } from "./containers/compose-site.ts";
export { attachmentsOf } from "./containers/network-attachments.ts";
export { LiveOperator } from "./failover/live-operator.ts";
export { hasRecovered, isHealthy, toleratesDiskLoss } from "./faults/cluster-health.ts";
export type {
  CertificateSummary,
  FailoverAttempt,
  FaultControls,
  FaultEffect,
  PrimaryLoss,
} from "./faults/fault-controls.ts";
export type { FaultDraw } from "./faults/fault-kind.ts";
export { FaultRunner, failureText, type InjectedFault } from "./faults/fault-runner.ts";
export {
  describeFault,
  FAULT_NAMES,
  type FaultAction,
  type FaultName,
  faultActionSchema,
  faultKind,
  isLasting,
  labelFault,
  labelPlannedFault,
  type PlannedFault,
  plannedFaultSchema,
  RANDOM_FAULT_NAMES,
  requireControls,
  resolveFault,
} from "./faults/faults.ts";
export { drawLink, drawOne } from "./faults/random-targets.ts";
export { datacentersIn, type Place, type Places } from "./faults/targets.ts";
export { AtomicFile, OWNER_ONLY_MODE, READABLE_MODE, writeFileAtomic, writeJsonAtomic } from "./files/atomic-file.ts";
export { provideBuildTool } from "./files/build-tool.ts";
export { assertBackup, assertReplaceable, assertText, FILE_BEGINNING_BYTES, isGzip } from "./files/file-kind.ts";
export { listForeignFiles } from "./files/foreign-files.ts";
export { KVORUM_FOLDER } from "./files/kvorum-folder.ts";
export { loadTopology, TOPOLOGY_DEFAULT, topologyFilesIn } from "./files/load-topology.ts";
export { requireOutputFolder } from "./files/output-folder.ts";
export { readTextFile, STDIN_PATHS } from "./files/text-file.ts";
export { noSuchPlace, writeFailure } from "./files/write-failure.ts";
export { findRunningClusters, mustFindCluster } from "./find-cluster.ts";
export { admitDatacenter } from "./hosts/admit-datacenter.ts";
export { HOST_SITE } from "./hosts/host-site.ts";
export {
  FLUSH_MS_MAX,
  HOST_PAUSE_MS_DEFAULT,
  REGION_LEASE_MS_DEFAULT,
  VOTERS_TO_LOSE_ONE_MIN,
} from "./limits.ts";
export { linksFromStatus } from "./live/active-faults.ts";
export { awaitReady } from "./live/await-ready.ts";
export { runningNodes, withAdmin } from "./live/call-nodes.ts";
export { catchUpNode } from "./live/catch-up-node.ts";
export type { ChangeRun } from "./live/change-run.ts";
export { type ClockOffset, measureClockOffset } from "./live/clock-offset.ts";
export { type Answered, ClusterConnections } from "./live/cluster-connections.ts";
export {
  addressesOf,
  type ClusterRecord,
  type DatacenterRecord,
  datacentersAt,
  grpcAddressOf,
  httpUrlOf,
  mustFindDatacenter,
  nameOfCluster,
  speaksTls,
} from "./live/cluster-record.ts";
export { readClusterStatus } from "./live/cluster-status.ts";
export { readSlowDisks } from "./live/disk-settings.ts";
export { inspectQueue } from "./live/inspect-queue.ts";
export { type KvConnectUrls, kvConnectUrlsOf } from "./live/kv-connect-urls.ts";
export { liveClock } from "./live/live-clock.ts";
export { type LocatedNode, locateNodes } from "./live/locate-nodes.ts";
export type { NodeSettings } from "./live/node-settings.ts";
export { promoteDatacenter } from "./live/promote-datacenter.ts";
export { removeFromCluster } from "./live/remove-from-cluster.ts";
export { isServing } from "./live/serving.ts";
export type { FoundNode, Site } from "./live/site.ts";
export { configureWan, readWanSettings } from "./live/wan-settings.ts";
export { LiveCluster } from "./live-cluster.ts";
export { addDatacenter } from "./processes/add-datacenter.ts";
export { createRecord, planCluster } from "./processes/cluster-plan.ts";
export { findProcess } from "./processes/cluster-processes.ts";
export { type ClustersToStop, findClustersToStop, type SkippedCluster } from "./processes/clusters-to-stop.ts";
export { pathsOf } from "./processes/datacenter-paths.ts";
export { findFreePorts } from "./processes/free-ports.ts";
export { type LaunchedCluster, launchCluster } from "./processes/launch-cluster.ts";
export { findLeftovers } from "./processes/leftovers.ts";
export { NODE_PROGRAM } from "./processes/node-process.ts";
export { PROCESS_SITE } from "./processes/process-site.ts";
export { writeClusterRecord } from "./processes/record-file.ts";
export { removeDatacenter } from "./processes/remove-datacenter.ts";
export { removePointers } from "./processes/started-clusters.ts";
export { killNow, removeCluster, runningDatacenters, type StoppedCluster } from "./processes/stop-cluster.ts";
export { TemporaryCluster, type TemporaryClusterOptions } from "./processes/temporary-cluster.ts";
export { temporaryStartFolder } from "./processes/temporary-folder.ts";
export { watchCluster } from "./processes/watch-cluster.ts";
export { certifyLater } from "./steps/certificate.ts";
export { ClusterPoller, type PolledCluster, type PolledStatus, summarizeStatus } from "./steps/cluster-poller.ts";
export { findLeader } from "./steps/find-leader.ts";
export { forceFailover } from "./steps/forced-failover.ts";
export { memberStatusFrom } from "./steps/member-status.ts";
export { moveRegion } from "./steps/move-region.ts";
export type { FailoverOperator, Operator } from "./steps/operator.ts";
export { reconcile } from "./steps/reconcile.ts";
export { transferLeadershipTo } from "./steps/transfer-leadership.ts";
