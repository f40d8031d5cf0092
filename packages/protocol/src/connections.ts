// Client connections to a node in domain types, used by the SDK, the CLI and the scenario runner. Interfaces only;
// kv-connection.ts and admin-connection.ts implement them over gRPC.
import type { ClientId, DatacenterId, Region } from "@kvorum/base";
import type { Versionstamp } from "@kvorum/keyspace";
import type { Operation, Outcome } from "@kvorum/kv";
import type { Configuration } from "@kvorum/raft";
import type { LinkChange, LinkCounters, WanChange } from "@kvorum/wan";
import type { AuditCalls } from "./audit-types.ts";

export interface DatacenterAddress {
  readonly datacenter: DatacenterId;
  readonly region: Region;
  /** host:port */
  readonly grpc: string;
  /** http://host:port */
  readonly http: string;
  readonly voter: boolean;
}

export interface ClusterView {
  readonly cluster: string;
  readonly primaryRegion: Region;
  readonly leader: DatacenterId | null;
  readonly datacenters: readonly DatacenterAddress[];
  readonly answeredBy: DatacenterId;
}

/** One packed stream. Operations given to `send` in one call travel in one message; the caller decides what to pack. */
export interface SessionStream {
  send(operations: readonly { readonly requestId: number; readonly operation: Operation }[]): void;
  close(): void;
}

export interface SessionEvents {
  onOutcomes(outcomes: readonly { readonly requestId: number; readonly outcome: Outcome }[]): void;
  /** Called once, when the stream is gone; operations without an outcome have an unknown one. */
  onEnd(error: Error | null): void;
}

export interface KvConnection {
  readonly address: string;
  openSession(events: SessionEvents): SessionStream;
  /** @throws KvorumError unreachable, deadline_exceeded */
  discover(timeoutMs: number): Promise<ClusterView>;
  /** @throws KvorumError unreachable, deadline_exceeded */
  ping(timeoutMs: number): Promise<Pong>;
  /** Cancels in-flight calls (unary calls fail with KvorumError closed), so none keeps the process alive. */
  close(): void;
}

/** A node's answer to a ping. */
export interface Pong {
  readonly datacenter: DatacenterId;
  /** It is accepting operations. */
  readonly ready: boolean;
  /** The leader, as known to the node. */
  readonly leader: DatacenterId | null;
  /** Round trip in ms, the emulated client link included. */
  readonly rttMs: number;
}

export interface KvConnectionOptions {
  /** host:port */
  readonly address: string;
  /** The client's claimed region; null: local to the datacenter. */
  readonly clientRegion: Region | null;
}

export interface NodeStatus {
  readonly datacenter: DatacenterId;
  readonly region: Region;
  readonly role: "leader" | "follower" | "candidate" | "pre_candidate" | "learner";
  readonly term: number;
  readonly epoch: number;
  readonly leader: DatacenterId | null;
  readonly lastIndex: number;
  readonly commitIndex: number;
  readonly appliedIndex: number;
  readonly freshnessAgeMs: number | null;
  /**
   * Time since the leader sent the latest message received here, in ms; null: none, or not reported by an older
   * version.
   */
  readonly silenceMs: number | null;
  readonly lagEntries: number;
  readonly lagBytes: number;
  readonly stateDigest: string;
  readonly primaryRegion: Region;
  readonly wanEnabled: boolean;
  readonly shipSource: DatacenterId | null;
  readonly pid: number;
  readonly version: string;
  readonly uptimeMs: number;
  /** In force here. */
  readonly configuration: Configuration;
  /** The entry that set it; 0: as the cluster began. */
  readonly configurationIndex: number;
  /** Where each epoch of the log begins, ascending; the last is the current one. */
  readonly lineage: readonly { readonly epoch: number; readonly startIndex: number }[];
  /** Of the log; what is below was compacted. */
  readonly firstIndex: number;
  readonly logBytes: number;
  /** The region lease as this node knows it; null: it is off. */
  readonly lease: { readonly held: boolean; readonly expiresInMs: number } | null;
  /** Set if this replica's state diverged at an index; it then stops serving. The digests are hex. */
  readonly diverged: { readonly index: number; readonly own: string; readonly others: string } | null;
  /** Catch-up progress, while catching up. */
  readonly catchUp: CatchUp | null;
  /** A voter that lost its disk and cannot vote yet. */
  readonly isRecovering: boolean;
  /** Of the other regions that this voter has heard of; empty at a learner. */
  readonly rpoExposure: readonly RpoExposure[];
  /** Eventual reads that it served and that are not checked yet. */
  readonly readsAwaitingVerdict: number;
  /** Eventual reads are held back by up to this much on purpose, in ms; null: the adversary is off. */
  readonly adversaryBoundMs: number | null;
  /** Per destination, since the process started. Empty if an older version does not report it. */
  readonly sentMessages: readonly SentMessages[];
  /** It takes no entries until there is space. */
  readonly isDiskFull: boolean;
  /** Absent for emulated datacenters and older versions. */
  readonly runtime?: NodeRuntime;
}

/** A node's startup and runtime settings, and its clock readings. */
export interface NodeRuntime {
  readonly cluster: string;
  /** By the clock of its events and traces. */
  readonly monotonicAtMs: number;
  readonly wallAtMs: number;
  /** 0: off. */
  readonly regionLeaseMs: number;
  readonly links: { readonly enabled: boolean; readonly active: readonly LinkChange[] };
  readonly flushDelayMs: number;
  /** It listens beyond loopback without TLS or tokens, which only its data directory of an earlier release permits. */
  readonly isExposedByUpgrade: boolean;
  /** Why the TLS files on disk are not in use; empty: they are. */
  readonly tlsRejection: string;
  /** A port closed a connection for its limit within the last minute. */
  readonly isAtConnectionLimit: boolean;
  /** The latest epoch that it promised in a forced failover, and the claimant; 0 and empty: none. */
  readonly promisedEpoch: number;
  readonly promisedTo: string;
  /** Repairs of a corrupt state since the process started. */
  readonly stateRepairs: number;
  /** The last checkpoint did not fit on the disk. */
  readonly isCheckpointFailing: boolean;
  /** Of the last applied entry, in ms since 1970; 0: unknown. */
  readonly leaderTimeMs: number;
  /** Differs after every restore from backup; 0: never restored. */
  readonly historyId: number;
}

/** Messages sent to another datacenter, by kind. */
export interface SentMessages {
  readonly to: DatacenterId;
  readonly append: number;
  readonly ship: number;
  readonly request: number;
  readonly answer: number;
  readonly heartbeat: number;
  readonly other: number;
}

/** What a region would lose if the primary region failed now: commits not known to be durable there. */
export interface RpoExposure {
  readonly region: Region;
  readonly entries: number;
  /** An upper bound. */
  readonly bytes: number;
  /** Of the oldest such commit, 0 when there is none; null: unknown. */
  readonly ageMs: number | null;
}

/** What a replica that is far behind catches up from. */
export type CatchUp =
  | { readonly kind: "log"; readonly behindEntries: number }
  | { readonly kind: "snapshot"; readonly rows: number; readonly rowsTotal: number };

export interface LinkMeasurement {
  readonly from: DatacenterId;
  readonly to: DatacenterId;
  readonly configuredRttMs: number;
  readonly measuredRttMs: number | null;
  readonly samples: number;
  readonly roundTripsMs: readonly number[];
}

/** HdrHistogram V2 compressed, base64, of microseconds; empty string: nothing recorded. */
export type EncodedHistogram = string;

export interface StaleReadFigures {
  readonly clientRegion: Region;
  /** Of the keys read (keyPrefixOf of keyspace), or KEY_PREFIX_OTHER. */
  readonly keyPrefix: string;
  readonly reads: number;
  readonly stale: number;
  readonly staleness: EncodedHistogram;
  readonly versionsMissedMax: number;
}

export interface NodeFigures {
  readonly datacenter: DatacenterId;
  readonly region: Region;
  readonly replicationLag: EncodedHistogram;
  readonly shipLag: EncodedHistogram;
  readonly durableLag: EncodedHistogram;
  readonly quorum: EncodedHistogram;
  readonly entriesApplied: number;
  readonly entriesWithoutCommitTime: number;
  readonly staleReads: readonly StaleReadFigures[];
  readonly datacentersDurableAtAckMin: number;
  readonly commitsAcknowledged: number;
  /** In their order. */
  readonly events: readonly NodeEvent[];
  /** Older ones, past a bound. */
  readonly eventsDropped: number;
  /** The last reset, by the clock of the events. */
  readonly windowStartedAtMs: number;
  /** Since the process started; never reset. */
  readonly inboundLinks: readonly LinkCounters[];
}

/** A replica event (replica-events.ts of replica), timestamped by the clock that a machine's processes share. */
export interface NodeEvent {
  readonly atMs: number;
  readonly name: string;
  readonly details: Readonly<Record<string, unknown>>;
}

/**
 * An entry's step times at one node; null: the step did not happen there, or was evicted. Timestamps as in NodeEvent.
 */
export interface EntryTrace {
  readonly index: number;
  /** By the node as the leader. */
  readonly appendedAtMs: number | null;
  /** By the node as a learner. */
  readonly receivedAtMs: number | null;
  /** Durable in its datacenter. */
  readonly flushedAtMs: number | null;
  /** Durable in two datacenters, as the node as the leader learned. */
  readonly committedAtMs: number | null;
  /** Visible to its readers. */
  readonly appliedAtMs: number | null;
}

/** Traces in the order asked for. */
export interface NodeTraces {
  readonly datacenter: DatacenterId;
  readonly region: Region;
  readonly traces: readonly EntryTrace[];
}

export interface CommitRecord {
  readonly versionstamp: Versionstamp;
  readonly clientId: ClientId | null;
  readonly sequence: number;
  /** The client sends no lower sequence again. A later log command with such a sequence has no effect. */
  readonly finishedBelow: number;
}

/** All methods throw KvorumError unreachable or deadline_exceeded (default timeout 5 s). */
export interface AdminConnection extends AuditCalls {
  readonly address: string;
  getStatus(timeoutMs?: number): Promise<NodeStatus>;
  configureWan(change: WanChange): Promise<{ readonly enabled: boolean; readonly active: readonly LinkChange[] }>;
  /** Deliberately makes this node's eventual reads stale by up to `boundMs`; null disables it. */
  configureAdversary(options: { readonly boundMs: number | null }): Promise<void>;
  /** Adds this delay to each log flush, in ms; 0 removes it. @throws KvorumError invalid_argument — too long */
  configureDisk(options: { readonly flushDelayMs: number }): Promise<void>;
  measureLinks(options?: {
    readonly samples?: number;
    readonly timeoutMs?: number;
  }): Promise<readonly LinkMeasurement[]>;
  takeFigures(options: { readonly reset: boolean }): Promise<NodeFigures>;
  /** Of recent entries. @throws KvorumError invalid_argument — more than TRACED_INDEXES_MAX */
  traceEntries(indexes: readonly number[]): Promise<NodeTraces>;
  readCommits(range: { readonly fromIndex: number; readonly toIndex?: number }): AsyncIterable<{
    readonly commits: readonly CommitRecord[];
    readonly appliedIndex: number;
  }>;
  /** Cancels in-flight calls with KvorumError closed, so none keeps the process alive. */
  close(): void;
}
