export {
  type CheckContext,
  type CheckerReport,
  type CheckResult,
  checkCommitted,
  checkHistory,
} from "./check-history.ts";
export { checkStream } from "./check-stream.ts";
export { type CommittedHistory, createCommittedHistory } from "./committed-history.ts";
export { type CompletedOperation, type OperationOutcome, pairOperations } from "./completed-operation.ts";
export type {
  BookmarkRecord,
  CheckRecord,
  CommitIdRecord,
  ConsistencyLevel,
  EventType,
  HistoryEvent,
  KeyObservation,
  MutationRecord,
  ProvenanceRecord,
} from "./history.ts";
export { decodeHistory, decodeHistoryEvent, encodeHistoryEvent } from "./history-codec.ts";
export {
  createHistoryRecorder,
  type HistoryRecorder,
  type HistoryRecorderOptions,
  type OpenOperation,
  type OperationInput,
  type OperationRefusal,
  type OperationResult,
} from "./history-recorder.ts";
export { commitIdToText, type LogBranch, type LogCommit, type ReplicatedLog } from "./replicated-log.ts";
export type { CheckerName, Verdict, Violation } from "./verdict.ts";
