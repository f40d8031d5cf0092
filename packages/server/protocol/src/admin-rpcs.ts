// The RPCs of the Admin service, one row each: its message codecs and its timeout. The operator's connection and the node's service
// are both built from this table, and take their types from it. admin.proto describes the fields.

import {
  createEpoch,
  createLogIndex,
  type DatacenterId,
  EPOCH_MAX,
  KvorumError,
  LOG_INDEX_MAX,
  parseDatacenterId,
  parseRegion,
} from "@kvorum/base";
import type { LinkChange } from "@kvorum/wan";
import {
  commitRecordFromMessage,
  commitRecordToMessage,
  linkChangeFromMessage,
  linkChangeToMessage,
  linkMeasurementFromMessage,
  linkMeasurementToMessage,
  measurementsFromMessage,
  measurementsToMessage,
  wanChangeFromMessage,
  wanChangeToMessage,
} from "./admin-messages.ts";
import { auditFromMessage, auditPlanFromMessage, auditToMessage } from "./audit-messages.ts";
import type { AuditPlan } from "./audit-types.ts";
import {
  branchApplyProgressFromMessage,
  branchApplyProgressToMessage,
  branchCommandFromMessage,
  branchCommandToMessage,
  branchFromMessage,
  branchToMessage,
  logPositionFromMessage,
} from "./branch-messages.ts";
import type { CommitRecord, LinkMeasurement } from "./connections.ts";
import type { AdminDefinition } from "./gen/kvorum/v1/Admin.ts";
import { type JournalCursor, journalPageFromMessage, journalPageToMessage } from "./journal-messages.ts";
import { plainBytes } from "./key-message.ts";
import {
  APPLY_BRANCH_TIMEOUT_MS,
  CONTROL_TIMEOUT_MS,
  MEASURE_GRACE_MS,
  MEASURE_SAMPLES_DEFAULT,
  MEASURE_TIMEOUT_MS_DEFAULT,
  READ_BRANCH_TIMEOUT_MS,
  READ_COMMITS_TIMEOUT_MS,
  READ_STATE_TIMEOUT_MS,
} from "./limits.ts";
import { nodeStatusFromMessage, nodeStatusToMessage } from "./node-status-message.ts";
import { type ObserveRequest, observationFromMessage, observationToMessage } from "./observation.ts";
import type {
  BranchCommand,
  BranchInfo,
  EpochTailBatch,
  Fork,
  LogPosition,
  LogRequest,
  MemberAddress,
  NodeLogPage,
} from "./operator-types.ts";
import { type QueueQuery, queueInspectionFromMessage, queueInspectionToMessage } from "./queue-inspection.ts";
import { stateChunkFromMessage, stateChunkToMessage } from "./state-messages.ts";
import { tracedIndexesFromMessage, tracesFromMessage, tracesToMessage } from "./trace-messages.ts";

/** Encodes what the sender has, and decodes the message into what the receiver gets. */
type Codec<Sent, Message, Decoded, Received> = readonly [(value: Sent) => Message, (message: Decoded) => Received];

type MethodName = keyof { [Name in keyof AdminDefinition as string extends Name ? never : Name]: Name } & string;
type MessageCodec<Name extends MethodName, Side extends "request" | "response", Sent, Received> = Codec<
  Sent,
  Parameters<AdminDefinition[Name][`${Side}Serialize`]>[0],
  ReturnType<AdminDefinition[Name][`${Side}Deserialize`]>,
  Received
>;

interface Rpc<Name extends MethodName, Argument, Request, Result, Response> {
  /** For error messages: what was attempted. */
  readonly attempt: string | ((argument: NoInfer<Argument>) => string);
  /** Default: ADMIN_TIMEOUT_MS_DEFAULT. */
  readonly timeoutMs?: number | ((argument: NoInfer<Argument>) => number);
  /** Absent: the message is empty. */
  readonly request?: MessageCodec<Name, "request", Argument, Request>;
  readonly response?: MessageCodec<Name, "response", Result, Response>;
}

/** `duplex` is called like `unary`, but the calls of a connection share one stream. */
type RpcKind = "unary" | "duplex" | "stream";

function rowOf<Kind extends RpcKind>(kind: Kind) {
  return <Name extends MethodName, Argument = void, Request = void, Result = void, Response = void>(
    name: Name,
    rpc: Rpc<Name, Argument, Request, Result, Response>,
  ): AdminRpc<Kind, Argument, Request, Result, Response> => ({ kind, name, ...rpc });
}

/** A row, without the types of its messages. */
export interface AdminRpc<Kind = RpcKind, Argument = unknown, Request = unknown, Result = unknown, Response = unknown> {
  readonly kind: Kind;
  readonly name: MethodName;
  readonly attempt: string | ((argument: Argument) => string);
  readonly timeoutMs?: number | ((argument: Argument) => number);
  readonly request?: Codec<Argument, unknown, never, Request>;
  readonly response?: Codec<Result, unknown, never, Response>;
}

const unary = rowOf("unary");
const duplex = rowOf("duplex");
const stream = rowOf("stream");

const POSITION = [
  ({ ended, ...position }: LogPosition) =>
    ended === undefined ? position : { ...position, ended: { ...ended, voters: [...ended.voters] } },
  logPositionFromMessage,
] as const;

const BRANCH_ID = [(id: string) => ({ id }), ({ id }: { readonly id: string }) => id] as const;

type Ids = readonly DatacenterId[];

/** Every call throws KvorumError unreachable or deadline_exceeded; one for the leader throws not_leader at other nodes. */
export const ADMIN_RPCS = {
  getStatus: unary("GetStatus", { attempt: "get status", response: [nodeStatusToMessage, nodeStatusFromMessage] }),
  configureWan: unary("ConfigureWan", {
    attempt: "configure WAN",
    request: [wanChangeToMessage, wanChangeFromMessage],
    response: [
      ({ enabled, active }: { enabled: boolean; active: readonly LinkChange[] }) => ({
        enabled,
        active: active.map(linkChangeToMessage),
      }),
      ({ enabled, active }) => ({ enabled, active: active.map(linkChangeFromMessage) }),
    ],
  }),
  configureAdversary: unary("ConfigureAdversary", {
    attempt: "configure the adversary",
    request: [
      ({ boundMs }: { boundMs: number | null }) => (boundMs === null ? {} : { boundMs }),
      ({ boundMs }) => boundMs ?? null,
    ],
  }),
  configureDisk: unary("ConfigureDisk", {
    attempt: "configure the disk",
    request: [(settings: { flushDelayMs: number }) => settings, ({ flushDelayMs }) => flushDelayMs],
  }),
  /** Starts PAUSE_LEAD_MS after the response. @throws KvorumError invalid_argument — longer than PAUSE_MS_MAX */
  pause: unary("Pause", {
    attempt: "pause",
    request: [(durationMs: number) => ({ durationMs }), ({ durationMs }) => durationMs],
  }),
  measureLinks: unary("MeasureLinks", {
    attempt: "measure links",
    timeoutMs: (options) => (options?.timeoutMs ?? MEASURE_TIMEOUT_MS_DEFAULT) + MEASURE_GRACE_MS,
    request: [
      (options: { samples?: number; timeoutMs?: number } | undefined) => options ?? {},
      ({ samples, timeoutMs }) => ({
        samples: samples || MEASURE_SAMPLES_DEFAULT,
        timeoutMs: timeoutMs || MEASURE_TIMEOUT_MS_DEFAULT,
      }),
    ],
    response: [
      (links: readonly LinkMeasurement[]) => ({ links: links.map(linkMeasurementToMessage) }),
      ({ links }) => links.map(linkMeasurementFromMessage),
    ],
  }),
  takeFigures: unary("TakeFigures", {
    attempt: "take measurements",
    request: [(options: { reset: boolean }) => options, ({ reset }) => ({ reset })],
    response: [measurementsToMessage, measurementsFromMessage],
  }),
  readJournal: unary("ReadJournal", {
    attempt: "read the journal",
    request: [(cursor: JournalCursor | null) => ({ cursor }), ({ cursor }): JournalCursor | null => cursor],
    response: [journalPageToMessage, journalPageFromMessage],
  }),
  /** @throws KvorumError internal — the node runs a release before 0.4 */
  observe: duplex("Observe", {
    attempt: "observe the node",
    request: [(request: ObserveRequest) => request, (request): ObserveRequest => request],
    response: [observationToMessage, observationFromMessage],
  }),
  traceEntries: unary("TraceEntries", {
    attempt: "trace entries",
    request: [(indexes: readonly number[]) => ({ indexes: [...indexes] }), tracedIndexesFromMessage],
    response: [tracesToMessage, tracesFromMessage],
  }),
  /** Committed writes in log order, in batches; without `toIndex`, up to the applied index. */
  readCommits: stream("ReadCommits", {
    attempt: "read commits",
    timeoutMs: READ_COMMITS_TIMEOUT_MS,
    request: [
      (range: { fromIndex: number; toIndex?: number }) => range,
      ({ fromIndex, toIndex }) => ({ fromIndex, toIndex: toIndex || null }),
    ],
    response: [
      ({ commits, appliedIndex }: { commits: readonly CommitRecord[]; appliedIndex: number }) => ({
        commits: commits.map(commitRecordToMessage),
        appliedIndex,
      }),
      ({ commits, appliedIndex }) => ({ commits: commits.map(commitRecordFromMessage), appliedIndex }),
    ],
  }),

  startAudit: unary("StartAudit", {
    attempt: "start an audit",
    request: [(plan: AuditPlan) => plan, auditPlanFromMessage],
  }),
  stopAudit: unary("StopAudit", { attempt: "stop the audit" }),
  takeAudit: unary("TakeAudit", { attempt: "take the audit", response: [auditToMessage, auditFromMessage] }),

  /** Resolves when the configuration is committed. @throws KvorumError change_in_flight — another change is in progress */
  changeConfiguration: unary("ChangeConfiguration", {
    attempt: "change the configuration",
    timeoutMs: CONTROL_TIMEOUT_MS,
    request: [
      ({ voters, learners }: { voters: Ids; learners: Ids }) => ({ voters: [...voters], learners: [...learners] }),
      ({ voters, learners }) => ({ voters: voters.map(parseDatacenterId), learners: learners.map(parseDatacenterId) }),
    ],
    response: POSITION,
  }),
  /** Resolves when the node is no longer the leader. @throws KvorumError change_in_flight */
  transferLeadership: unary("TransferLeadership", {
    attempt: (to) => `transfer the leadership to ${to}`,
    timeoutMs: CONTROL_TIMEOUT_MS,
    request: [(to: DatacenterId) => ({ to }), ({ to }) => parseDatacenterId(to)],
    response: POSITION,
  }),
  /**
   * At a learner of the region that takes over. Resolves when it leads the new epoch.
   * @throws KvorumError epoch_refused — some required datacenters did not promise; the message names them
   */
  beginEpoch: unary("BeginEpoch", {
    attempt: "begin an epoch",
    timeoutMs: CONTROL_TIMEOUT_MS,
    request: [
      ({ voters, isPrimaryDown }: { voters: Ids; isPrimaryDown: boolean }) => ({ voters: [...voters], isPrimaryDown }),
      ({ voters, isPrimaryDown }) => ({ voters: voters.map(parseDatacenterId), isPrimaryDown }),
    ],
    response: POSITION,
  }),
  /** At a voter: it leaves the current epoch permanently. */
  fence: unary("Fence", {
    attempt: "fence a voter",
    request: [(claimant: DatacenterId) => ({ claimant }), ({ claimant }) => parseDatacenterId(claimant)],
    response: POSITION,
  }),
  /** Registers a datacenter with the node. Idempotent. */
  addMember: unary("AddMember", {
    attempt: ({ datacenter }) => `add ${datacenter}`,
    request: [
      ({ datacenter, region, grpc, http }: MemberAddress) => ({
        datacenter,
        region,
        grpcAddress: grpc,
        httpAddress: http,
      }),
      ({ datacenter, region, grpcAddress, httpAddress }): MemberAddress => ({
        datacenter: parseDatacenterId(datacenter),
        region: parseRegion(region),
        grpc: grpcAddress,
        http: httpAddress,
      }),
    ],
    response: POSITION,
  }),
  /** @throws KvorumError invalid_argument — the datacenter is still in the configuration */
  removeMember: unary("RemoveMember", {
    attempt: (datacenter) => `remove ${datacenter}`,
    request: [(datacenter: DatacenterId) => ({ datacenter }), ({ datacenter }) => parseDatacenterId(datacenter)],
  }),

  listBranches: unary("ListBranches", {
    attempt: "list branches",
    response: [
      (branches: readonly BranchInfo[]) => ({ branches: branches.map(branchToMessage) }),
      ({ branches }) => branches.map(branchFromMessage),
    ],
  }),
  /** Commands in log order. @throws KvorumError invalid_argument — the node has no such branch */
  readBranch: stream("ReadBranch", {
    attempt: (id) => `read branch ${id}`,
    timeoutMs: READ_BRANCH_TIMEOUT_MS,
    request: BRANCH_ID,
    response: [
      (commands: readonly BranchCommand[]) => ({ commands: commands.map(branchCommandToMessage) }),
      ({ commands }) => commands.map(branchCommandFromMessage),
    ],
  }),
  /** Reapplies the commands in order, each with its original bytes and commit id. The last value is the total. */
  applyBranch: stream("ApplyBranch", {
    attempt: (id) => `apply branch ${id}`,
    timeoutMs: APPLY_BRANCH_TIMEOUT_MS,
    request: BRANCH_ID,
    response: [branchApplyProgressToMessage, branchApplyProgressFromMessage],
  }),
  /** From the log and branches. No batches: the node cannot determine which entries it had. */
  readEpochTail: stream("ReadEpochTail", {
    attempt: ({ epoch, forkIndex }) => `read epoch ${epoch} after ${forkIndex}`,
    timeoutMs: READ_BRANCH_TIMEOUT_MS,
    request: [({ epoch, forkIndex }: Fork) => ({ epoch, forkIndex }), forkFromMessage],
    response: [
      ({ commitIndex, frames }: EpochTailBatch) => ({ commitIndex, frames: [...frames] }),
      ({ commitIndex, frames }): EpochTailBatch => ({ commitIndex, frames: frames.map(plainBytes) }),
    ],
  }),

  /**
   * The replica's full state as of the call. A slow reader blocks no other caller.
   * @throws KvorumError resource_exhausted — the replica has applied nothing yet, or its state is being replaced
   * @throws KvorumError replica_diverged
   */
  readState: stream("ReadState", {
    attempt: "read the state",
    timeoutMs: READ_STATE_TIMEOUT_MS,
    response: [stateChunkToMessage, stateChunkFromMessage],
  }),
  /** @throws KvorumError resource_exhausted, replica_diverged, data_corrupt — another node may be able to answer */
  readLog: unary("ReadLog", {
    attempt: "read the log",
    request: [(request: LogRequest) => request, validLogRequest],
    response: [
      (page: NodeLogPage) => ({
        ...page,
        ancestors: [...page.ancestors],
        lineage: [...page.lineage],
        frames: [...page.frames],
      }),
      (page): NodeLogPage => ({
        ...page,
        lineage: page.lineage.map((step) => ({
          epoch: createEpoch(step.epoch),
          startIndex: createLogIndex(step.startIndex),
        })),
        frames: page.frames.map(plainBytes),
      }),
    ],
  }),
  /** @throws KvorumError permission_denied — the token may not read the database */
  inspectQueue: unary("InspectQueue", {
    attempt: "inspect the queue",
    request: [(query: QueueQuery) => query, (query): QueueQuery => query],
    response: [queueInspectionToMessage, queueInspectionFromMessage],
  }),
};

type Rpcs = typeof ADMIN_RPCS;

/** The operator's side. A last argument replaces the row's timeout. */
export type AdminCalls = {
  readonly [Key in keyof Rpcs]: Rpcs[Key] extends AdminRpc<
    infer Kind,
    infer Argument,
    infer _Request,
    infer _Result,
    infer Response
  >
    ? (
        ...args: [...ArgumentsOf<Argument>, timeoutMs?: number]
      ) => Kind extends "stream" ? AsyncIterable<Response> : Promise<Response>
    : never;
};

// biome-ignore lint/suspicious/noConfusingVoidType: void marks a row without a request
type ArgumentsOf<Argument> = [Argument] extends [void]
  ? []
  : undefined extends Argument
    ? [argument?: Argument]
    : [argument: Argument];

/** The node's side. A thrown KvorumError is returned to the caller. */
export type AdminHandlers = {
  readonly [Key in keyof Rpcs]: Rpcs[Key] extends AdminRpc<
    infer Kind,
    infer _Argument,
    infer Request,
    infer Result,
    infer _Response
  >
    ? (request: Request) => Kind extends "stream" ? Iterable<Result> | AsyncIterable<Result> : Result | Promise<Result>
    : never;
};

function forkFromMessage({ epoch, forkIndex }: { readonly epoch: number; readonly forkIndex: number }): Fork {
  if (epoch > EPOCH_MAX || forkIndex > LOG_INDEX_MAX) {
    throw new KvorumError(
      "invalid_argument",
      `cannot read epoch ${epoch} after ${forkIndex}: name an epoch up to ${EPOCH_MAX} and an index up to ${LOG_INDEX_MAX}`,
    );
  }
  return { epoch: createEpoch(epoch), forkIndex: createLogIndex(forkIndex) };
}

function validLogRequest(request: LogRequest): LogRequest {
  const index = request.archived?.index ?? 0;
  if (index > LOG_INDEX_MAX) {
    throw new KvorumError("invalid_argument", `an archived index is at most ${LOG_INDEX_MAX}, found ${index}`);
  }
  return request;
}
