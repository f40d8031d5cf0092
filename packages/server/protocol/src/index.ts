export type { OperatorConnection } from "./admin-connection.ts";
export { connectAdmin } from "./admin-connection.ts";
export {
  clusterViewToMessage,
  commitRecordToMessage,
  linkChangeToMessage,
  linkMeasurementToMessage,
  measurementsToMessage,
  wanChangeFromMessage,
} from "./admin-messages.ts";
export { ADMIN_RPCS, type AdminHandlers, type AdminRpc } from "./admin-rpcs.ts";
export { auditPlanFromMessage, auditToMessage } from "./audit-messages.ts";
export type {
  AuditCalls,
  AuditExample,
  AuditGroup,
  AuditGroupTotals,
  AuditMissedVersion,
  AuditOpenRead,
  AuditPlan,
  AuditResponse,
  AuditStaleRead,
  EncodedHistogram,
  NodeAudit,
} from "./audit-types.ts";
export { branchApplyProgressToMessage, branchCommandToMessage, branchToMessage } from "./branch-messages.ts";
export { CONNECTION_REASONS } from "./client/call-error.ts";
export { type ClientAccess, type ClientTls, completeAccess } from "./client/client-access.ts";
export { reserveLookupThreads, socketLookup } from "./client/host-lookup.ts";
export { connectKv } from "./client/kv-connection.ts";
export type {
  AdminConnection,
  ArchiveStatus,
  CatchUp,
  ClusterView,
  CommitRecord,
  DatacenterAddress,
  EntryTrace,
  KvConnection,
  KvConnectionOptions,
  LinkMeasurement,
  NodeEvent,
  NodeMeasurements,
  NodeRuntime,
  NodeStatus,
  NodeTraces,
  Pong,
  RpoExposure,
  SentMessages,
  SessionEvents,
  SessionStream,
  SettingsDifference,
  StaleReadCounts,
} from "./connections.ts";
export { databasesToMessage, operationFromDropDatabase, operationFromListDatabases } from "./database-messages.ts";
export { type DialOptions, dial } from "./dial.ts";
export { encodeFileDescriptor } from "./file-descriptor.ts";
export type { KvHandlers as KvServiceHandlers } from "./gen/kvorum/v1/Kv.ts";
export type { PeerFrame as PeerFrameInput, PeerFrame__Output as PeerFrame } from "./gen/kvorum/v1/PeerFrame.ts";
export type { ReplicationHandlers as ReplicationServiceHandlers } from "./gen/kvorum/v1/Replication.ts";
export type {
  SessionFrame as SessionFrameInput,
  SessionFrame__Output as SessionFrame,
} from "./gen/kvorum/v1/SessionFrame.ts";
export type { TokensHandlers as TokenServiceHandlers } from "./gen/kvorum/v1/Tokens.ts";
export type { WatchRequest__Output as WatchRequest } from "./gen/kvorum/v1/WatchRequest.ts";
export type { WatchResponse } from "./gen/kvorum/v1/WatchResponse.ts";
export {
  type JournalCursor,
  type JournalEntry,
  type JournalPage,
  type JournalQuorum,
  type JournalRead,
  type JournalStep,
  journalPageToMessage,
} from "./journal-messages.ts";
export {
  AUDIT_PREFIX_PARTS_MAX,
  CONNECTION_WINDOW_BYTES,
  KEEPALIVE_INTERVAL_MS,
  KEEPALIVE_TIMEOUT_MS,
  MEASURE_SAMPLES_DEFAULT,
  MEASURE_TIMEOUT_MS_DEFAULT,
  MESSAGE_BYTES_MAX,
  PAUSE_LEAD_MS,
  PAUSE_MS_MAX,
  SESSION_FRAME_BYTES,
  STREAM_WINDOW_BYTES,
  TRACED_INDEXES_MAX,
} from "./limits.ts";
export {
  AUTHORIZATION_KEY,
  CLIENT_HISTORY_KEY,
  CLIENT_REGION_KEY,
  CLUSTER_KEY,
  DATACENTER_KEY,
  FRAME_PARTS_KEY,
  SESSION_PINGS_KEY,
} from "./metadata-keys.ts";
export { nodeStatusToMessage } from "./node-status-message.ts";
export type { Observation, ObserveRequest } from "./observation.ts";
export {
  decodeOperations,
  encodeOperations,
  type OperationItem,
  readOperation,
  writeOperation,
} from "./operation-codec.ts";
export { findOptions, readOptions, writeOptions } from "./operation-options.ts";
export type {
  ArchivePosition,
  BranchApplyProgress,
  BranchCommand,
  BranchInfo,
  EpochTailBatch,
  Fork,
  LogPosition,
  LogRequest,
  MemberAddress,
  NodeLogPage,
  StateChunk,
  StatePosition,
  StateRow,
} from "./operator-types.ts";
export {
  createPlaceMemory,
  decodeOutcomes,
  encodeOutcomes,
  type OutcomeItem,
  type PlaceMemory,
  packOutcomes,
  readOutcome,
  writeOutcome,
} from "./outcome-codec.ts";
export { type QueueInspection, type QueueQuery, queueInspectionToMessage } from "./queue-inspection.ts";
export {
  operationFromFinishMessages,
  operationFromKeepMessages,
  operationFromTakeMessages,
  takeMessagesToMessage,
} from "./queue-messages.ts";
export {
  operationFromSnapshotRead,
  operationFromWatch,
  snapshotReadToMessage,
  watchToMessage,
} from "./read-messages.ts";
export { loadServices, PROTO_FILES, type ProtocolServices } from "./services.ts";
export { isStateTable, stateChunkToMessage } from "./state-messages.ts";
export { errorFromStatus, errorToStatus } from "./status-codes.ts";
export { connectTokens, grantFromMessage, grantToMessage, type TokenConnection } from "./token-connection.ts";
export { tracedIndexesFromMessage, tracesToMessage } from "./trace-messages.ts";
export { atomicWriteToMessage, operationFromAtomicWrite } from "./write-messages.ts";
