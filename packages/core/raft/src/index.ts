export {
  type Configuration,
  findConfigurationProblem,
  isJoint,
  isVoter,
  type Member,
  type Membership,
  membersOf,
  votersOf,
} from "./configuration.ts";
export { decodeConfiguration, encodeConfiguration, originOfConfiguration } from "./configuration-codec.ts";
export {
  checksumOf,
  createEntry,
  decodeEntry,
  ENTRY_HEADER_BYTES,
  type Entry,
  type EntryKind,
  peekEntry,
} from "./entry.ts";
export { EntryTail } from "./entry-tail.ts";
export type {
  Append,
  AppendResponse,
  Heartbeat,
  HeartbeatResponse,
  RaftMessage,
  RecoveryRequest,
  RecoveryResponse,
  SnapshotNotice,
  TimeoutNow,
  VoteRequest,
  VoteResponse,
} from "./message.ts";
export type { RaftOptions, RaftTiming, ReadConfirmation } from "./options.ts";
export { majorityOf } from "./quorum.ts";
export type { Proposal, Raft, ReadTicket, Transfer } from "./raft.ts";
export type { LogEnd } from "./raft-log.ts";
export type {
  ConfirmedRead,
  HardState,
  LogBase,
  LogReader,
  PersistRequest,
  Ready,
  SnapshotRequired,
} from "./ready.ts";
export type { Progress, RaftStatus } from "./status.ts";
export { createRaft } from "./voter.ts";
