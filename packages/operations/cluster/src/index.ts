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
export { admitDatacenter, removeMember } from "./commands/change-members.ts";
export { type CheckedFailover, checkAndFailOver } from "./commands/fail-over.ts";
export {
  CSV_DELIMITERS,
  type CsvCell,
  type CsvRows,
  failAtCell,
  isAggregateLabel,
  isBlankCell,
  parseCsv,
} from "./csv.ts";
export { type Caller, clusterAdvice, downAdvice, obstacleError, withInjectedFaults } from "./diagnosis/advice.ts";
export { findCopyProblem } from "./diagnosis/copy-problems.ts";
export { seenHistories } from "./diagnosis/history-problems.ts";
export { needsPrimaryDown } from "./diagnosis/lost-regions.ts";
export { describeAdversary, mergeProblems, nodeProblems } from "./diagnosis/node-problems.ts";
export { obstacleTo, regionsCutOff } from "./diagnosis/obstacle.ts";
export { clusterFlagOf, type Situation } from "./diagnosis/situation.ts";
export { hasRecovered, isHealthy, toleratesDiskLoss } from "./faults/cluster-health.ts";
export { FaultCalls } from "./faults/fault-calls.ts";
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
  healActionsOf,
  isLasting,
  labelFault,
  labelPlannedFault,
  type PlannedFault,
  plannedFaultSchema,
  RANDOM_FAULT_NAMES,
  requireControls,
  resolveFault,
} from "./faults/faults.ts";
export {
  datacentersIn,
  directionText,
  drawLink,
  drawOne,
  type Place,
  type Places,
  requireLinkEnds,
  requirePlace,
} from "./faults/targets.ts";
export { HOST_PAUSE_MS_DEFAULT, VOTERS_TO_LOSE_ONE_MIN } from "./limits.ts";
export { readWanSettings } from "./live/active-faults.ts";
export { awaitReady } from "./live/await-ready.ts";
export { type LocatedNode, locateNodes, runningNodes, withAdmin } from "./live/call-nodes.ts";
export { type ClockOffset, measureClockOffset } from "./live/clock-offset.ts";
export { type Answered, ClusterConnections } from "./live/cluster-connections.ts";
export type { FoundNode, Site } from "./live/cluster-record.ts";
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
export { describeRecord, readClusterStatus } from "./live/cluster-status.ts";
export { COMPOSE_CLUSTER, findComposeLeftover, readComposeCluster } from "./live/containers/compose-cluster.ts";
export {
  type ComposeDirectory,
  type DirectoryCluster,
  readComposeDirectory,
  topologyOptionOf,
} from "./live/containers/compose-directory.ts";
export { removeContainers, removeVolumes } from "./live/containers/compose-down.ts";
export {
  COMPOSE_FILE_NAME,
  CONSOLE_SERVICE,
  CONSOLE_URL_FILE,
  composeFileOf,
  digestOf,
  PORT_OFFSET_MAX,
} from "./live/containers/compose-file.ts";
export { attachmentsOf, ComposeSite, EMPTY_DATA } from "./live/containers/compose-site.ts";
export { advertisesOtherAddresses, mappedTargetOf } from "./live/containers/compose-targets.ts";
export {
  type ComposeStart,
  readConsoleState,
  requireEngine,
  requireFreePorts,
  requireOwnProject,
  startContainers,
} from "./live/containers/compose-up.ts";
export { findOwnFile, type PrintedFile } from "./live/containers/printed-file.ts";
export { hasComposeCluster } from "./live/containers/started-project.ts";
export { addDatacenter, removeDatacenter } from "./live/datacenter-commands.ts";
export { LiveOperator } from "./live/failover/live-operator.ts";
export { findRunningClusters, findStartedClusters, mustFindCluster } from "./live/find-cluster.ts";
export { HOST_SITE } from "./live/hosts/host-site.ts";
export { inspectQueue } from "./live/inspect-queue.ts";
export { type KvConnectUrls, kvConnectUrlsOf } from "./live/kv-connect-urls.ts";
export { liveClock } from "./live/live-clock.ts";
export { LiveCluster } from "./live/live-cluster.ts";
export type { NodeSettings } from "./live/node-settings.ts";
export { createRecord, listForeignFiles, planCluster } from "./live/processes/cluster-plan.ts";
export { findProcess } from "./live/processes/cluster-processes.ts";
export {
  type ClustersToStop,
  findClustersToStop,
  findLeftovers,
  type SkippedCluster,
} from "./live/processes/clusters-to-stop.ts";
export { followDataLink, linkDataDirectory } from "./live/processes/data-link.ts";
export { pathsOf } from "./live/processes/datacenter-paths.ts";
export { type DeletedNode, findDeletedNodes, stopDeletedNode } from "./live/processes/deleted-nodes.ts";
export { findFreePorts } from "./live/processes/free-ports.ts";
export { type LaunchedCluster, launchCluster } from "./live/processes/launch-cluster.ts";
export { NODE_PROGRAM } from "./live/processes/node-process.ts";
export { PROCESS_SITE } from "./live/processes/process-site.ts";
export { ProjectAddress } from "./live/processes/project-address.ts";
export { writeClusterRecord } from "./live/processes/record-file.ts";
export { findSharedProcesses } from "./live/processes/shared-processes.ts";
export { removePointers } from "./live/processes/started-clusters.ts";
export { killNow, removeCluster, runningDatacenters, type StoppedCluster } from "./live/processes/stop-cluster.ts";
export { TemporaryCluster, type TemporaryClusterOptions } from "./live/processes/temporary-cluster.ts";
export { temporaryStartDirectory } from "./live/processes/temporary-directory.ts";
export { watchCluster } from "./live/processes/watch-cluster.ts";
export { readSituation } from "./live/read-situation.ts";
export { isServing } from "./live/serving.ts";
export { certifyLater } from "./operator/certificate.ts";
export {
  ClusterPoller,
  type PolledCluster,
  type PolledStatus,
  pollingGroups,
  summarizeStatus,
} from "./operator/cluster-poller.ts";
export { describeCluster } from "./operator/describe-cluster.ts";
export { findNewest } from "./operator/find-newest.ts";
export { forceFailover } from "./operator/forced-failover.ts";
export { groupByHistory, isStoppedByHistory, ofOneHistory } from "./operator/histories.ts";
export { memberStatusFrom, moveRegion, mustFindLeaderToMove } from "./operator/move-region.ts";
export type { FailoverOperator, Operator } from "./operator/operator.ts";
export { type MemberOperator, mustGetStatuses, type VoterLogs } from "./operator/operator.ts";
export { reconcile } from "./operator/reconcile.ts";
export { transferLeadershipTo } from "./operator/transfer-leadership.ts";
export type { SampledRead, SamplingControls, ServedRequest, Shipment } from "./sampling-controls.ts";
export { loadTopology, TOPOLOGY_DEFAULT, topologyFilesIn } from "./topology/load-topology.ts";
