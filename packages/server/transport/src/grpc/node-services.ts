// The handlers that a node provides to the server, in domain types.
import type { DatacenterId, Region } from "@kvorum/base";
import type { Gateway } from "@kvorum/kv";
import type {
  AuditPlan,
  BranchApplyProgress,
  BranchCommand,
  BranchInfo,
  ClusterView,
  CommitRecord,
  EpochTailBatch,
  Fork,
  JournalCursor,
  JournalPage,
  LinkMeasurement,
  LogPosition,
  LogRequest,
  MemberAddress,
  NodeAudit,
  NodeLogPage,
  NodeMeasurements,
  NodeStatus,
  NodeTraces,
  QueueInspection,
  QueueQuery,
  StateChunk,
} from "@kvorum/protocol";
import type { ControlRequest } from "@kvorum/replica";
import type { LinkChange, WanChange } from "@kvorum/wan";
import type { PeerInbox } from "./peer-transport.ts";

export interface NodeIdentity {
  readonly cluster: string;
  readonly datacenter: DatacenterId;
  readonly region: Region;
}

/** The Admin service. A thrown KvorumError is returned to the caller. */
export interface AdminHandlers {
  getStatus(): NodeStatus;
  configureWan(change: WanChange): { readonly enabled: boolean; readonly active: readonly LinkChange[] };
  configureAdversary(boundMs: number | null): void;
  configureDisk(flushDelayMs: number): void;
  /** Returns immediately. The pause begins after the response is sent. */
  pause(durationMs: number): void;
  measureLinks(options: { readonly samples: number; readonly timeoutMs: number }): Promise<readonly LinkMeasurement[]>;
  takeFigures(options: { readonly reset: boolean }): NodeMeasurements;
  readJournal(cursor: JournalCursor | null): JournalPage;
  /** This node's step times for these log entries, in the given order. */
  traceEntries(indexes: readonly number[]): NodeTraces;
  startAudit(plan: AuditPlan): void;
  stopAudit(): void;
  takeAudit(): NodeAudit;
  /** Committed writes in [fromIndex, toIndex] in log order, in batches; `toIndex: null` up to the applied index. */
  readCommits(range: { readonly fromIndex: number; readonly toIndex: number | null }): Iterable<{
    readonly commits: readonly CommitRecord[];
    readonly appliedIndex: number;
  }>;
  /** One step of a membership change or a failover; resolves when it is done. */
  control(request: Exclude<ControlRequest, { readonly kind: "add_member" }>): Promise<LogPosition>;
  addMember(member: MemberAddress): Promise<LogPosition>;
  removeMember(datacenter: DatacenterId): void;
  listBranches(): readonly BranchInfo[];
  /** The commands of a branch in log order, in batches. */
  readBranch(id: string): Iterable<readonly BranchCommand[]>;
  /** Reapplies the branch's commands. The last value is the total. */
  applyBranch(id: string): AsyncIterable<BranchApplyProgress>;
  /** Yields nothing if this node cannot determine which entries it had. */
  readEpochTail(fork: Fork): Iterable<EpochTailBatch>;
  /** The replica's state at the moment of the call, in chunks. */
  readState(): AsyncIterable<StateChunk>;
  readLog(request: LogRequest): NodeLogPage;
  inspectQueue(query: QueueQuery): Promise<QueueInspection>;
}

export interface NodeServices {
  readonly gateway: Gateway;
  /** This node's current view of the cluster. */
  readonly discover: () => ClusterView;
  /** Whether the node is accepting operations. */
  readonly isReady: () => boolean;
  readonly admin: AdminHandlers;
  readonly peerInbox: PeerInbox;
}
