// Client connections to a node in domain types, used by the SDK, the CLI and the scenario runner. Interfaces only;
// kv-connection.ts and admin-connection.ts implement them over gRPC.
import type { ClientId, DatacenterId, Region } from "@kvorum/base";
import type { Versionstamp } from "@kvorum/keyspace";
import type { Operation, Outcome } from "@kvorum/kv";
import type { Configuration, Member } from "@kvorum/raft";
import type { LinkChange, LinkCounters, WanChange } from "@kvorum/wan";
import type { AuditCalls, EncodedHistogram } from "./audit-types.ts";
import type { JournalCursor, JournalPage } from "./journal-messages.ts";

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
  /** The id of that node's history; absent or empty if it has none to offer. */
  readonly history?: string;
  /** That node has recently heard from a node of another history. */
  readonly hearsOtherHistory?: boolean;
}

/** One packed stream. Operations passed to one `send` call are sent in one message; the caller controls batching. */
export interface SessionStream {
  send(operations: readonly { readonly requestId: number; readonly operation: Operation }[]): void;
  close(): void;
}

export interface SessionEvents {
  onOutcomes(outcomes: readonly { readonly requestId: number; readonly outcome: Outcome }[]): void;
  /** Called once, when the stream ends. The outcome of pending operations is then unknown. */
  onEnd(error: Error | null): void;
}

export interface KvConnection {
  readonly address: string;
  /** @param history the node refuses the operations unless it has this history */
  openSession(events: SessionEvents, history?: string): SessionStream;
  /** @throws KvorumError unreachable, deadline_exceeded */
  discover(timeoutMs: number): Promise<ClusterView>;
  /** @throws KvorumError unreachable, deadline_exceeded */
  ping(timeoutMs: number): Promise<Pong>;
  /** Releases the socket once the calls in flight have ended. The next call connects again. */
  disconnect(): void;
  /** Cancels in-flight calls (unary calls fail with KvorumError closed), so none keeps the process alive. */
  close(): void;
}

/** A node's response to a ping. */
export interface Pong {
  readonly datacenter: DatacenterId;
  /** Whether the node is accepting operations. */
  readonly ready: boolean;
  /** The leader, as known to the node. */
  readonly leader: DatacenterId | null;
  /** As in ClusterView. */
  readonly history?: string;
  /** Round-trip time in ms, including the emulated client link. */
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
  /** The configuration in effect at this node. */
  readonly configuration: Configuration;
  /** The index of the entry that set the configuration; 0 for the initial one. */
  readonly configurationIndex: number;
  /** Where each epoch of the log begins, ascending; the last is the current one. */
  readonly lineage: readonly { readonly epoch: number; readonly startIndex: number }[];
  /** The first index of the log; earlier entries were compacted. */
  readonly firstIndex: number;
  readonly logBytes: number;
  /** This node's view of the region lease; null if leases are disabled. */
  readonly lease: { readonly held: boolean; readonly expiresInMs: number } | null;
  /** Set if this replica's state diverged at an index; it then stops serving. The digests are hex. */
  readonly diverged: { readonly index: number; readonly own: string; readonly others: string } | null;
  /** Null until the node has joined a history, and from release 0.3.0 or earlier. */
  readonly history: NodeHistory | null;
  /** The members of `configuration` with their regions, according to the log; empty until the log has them. */
  readonly members: readonly Member[];
  /** Set while the node serves nothing: `datacenter` has reported that the cluster continues without it at this position. */
  readonly removal: { readonly datacenter: string; readonly epoch: number; readonly index: number } | null;
  /** The members whose addresses are missing from the node's settings. */
  readonly unknownMembers: readonly string[];
  /** What the node ignores in its settings, because the log says otherwise. Absent in a simulated cluster. */
  readonly settingsDifferences?: readonly SettingsDifference[];
  /** Catch-up progress, while catching up. */
  readonly catchUp: CatchUp | null;
  /** A voter that lost its disk and cannot vote yet. */
  readonly isRecovering: boolean;
  /** For each other region known to this voter; empty at a learner. */
  readonly rpoExposure: readonly RpoExposure[];
  /** Eventual reads that the node has served and not yet checked. */
  readonly readsAwaitingVerdict: number;
  /** The maximum staleness injected into eventual reads, in ms; null if the adversary is off. */
  readonly adversaryBoundMs: number | null;
  /** Per destination, since the process started. Empty if an older version does not report it. */
  readonly sentMessages: readonly SentMessages[];
  /** The node accepts no entries until space is freed. */
  readonly isDiskFull: boolean;
  /** Absent for simulated datacenters and older versions. */
  readonly runtime?: NodeRuntime;
}

/** A history, as of one node's state. The fields are described in admin.proto. */
export interface HistorySummary {
  readonly id: string;
  readonly lastIndex: number;
  readonly lastCommitAtMs: number;
  readonly sizeBytes: number;
}

export interface SettingsDifference {
  readonly found: string;
  /** The command that makes the change which the settings describe. */
  readonly command: string;
}

export interface NodeHistory extends HistorySummary {
  readonly unconfirmed: readonly string[];
  readonly others: readonly (HistorySummary & { readonly datacenter: string })[];
}

/** What the archiver of one destination last reported to a node. */
export interface ArchiveStatus {
  readonly destination: string;
  /** Since its newest restorable point. Infinite: it has none. */
  readonly ageMs: number;
  /** Since the report. Infinite: there has been none since the cluster was restored. */
  readonly silenceMs: number;
  /** Empty: none. */
  readonly problem: string;
}

/** A node's startup and runtime settings, and its clock readings. */
export interface NodeRuntime {
  readonly cluster: string;
  /** The monotonic clock that also timestamps the node's events and traces. */
  readonly monotonicAtMs: number;
  readonly wallAtMs: number;
  /** 0: off. */
  readonly regionLeaseMs: number;
  readonly links: { readonly enabled: boolean; readonly active: readonly LinkChange[] };
  readonly flushDelayMs: number;
  /**
   * The node listens beyond loopback without TLS or tokens, allowed only because its data directory is from an earlier
   * release.
   */
  readonly isExposedByUpgrade: boolean;
  /** Why the TLS files on disk were rejected; empty if they are in use. */
  readonly tlsRejection: string;
  /** A port closed a connection because of its connection limit within the last minute. */
  readonly isAtConnectionLimit: boolean;
  /** The latest epoch that the node promised in a forced failover, and the claimant; 0 and empty if none. */
  readonly promisedEpoch: number;
  readonly promisedTo: string;
  /** Repairs of a corrupt state since the process started. */
  readonly stateRepairs: number;
  /** The highest age of `archives`. 0: no archiver has reported. */
  readonly archiveAgeMs: number;
  readonly archives: readonly ArchiveStatus[];
  /** The last checkpoint did not fit on the disk. */
  readonly isCheckpointFailing: boolean;
  /** The leader time of the last applied entry, in ms since 1970; 0: unknown. */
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
  /** The age of the oldest such commit; 0 if there is none, null if unknown. */
  readonly ageMs: number | null;
}

/** The source from which a lagging replica catches up. */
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

export interface StaleReadCounts {
  readonly clientRegion: Region;
  /** The prefix of the keys read (keyPrefixOf in keyspace), or KEY_PREFIX_OTHER. */
  readonly keyPrefix: string;
  readonly reads: number;
  readonly stale: number;
  readonly staleness: EncodedHistogram;
  readonly versionsMissedMax: number;
}

export interface NodeMeasurements {
  readonly datacenter: DatacenterId;
  readonly region: Region;
  readonly replicationLag: EncodedHistogram;
  readonly shipLag: EncodedHistogram;
  readonly durableLag: EncodedHistogram;
  readonly quorum: EncodedHistogram;
  readonly entriesApplied: number;
  readonly entriesWithoutCommitTime: number;
  readonly staleReads: readonly StaleReadCounts[];
  readonly datacentersDurableAtAckMin: number;
  readonly commitsAcknowledged: number;
  /** In chronological order. */
  readonly events: readonly NodeEvent[];
  /** The number of older events dropped because of the limit. */
  readonly eventsDropped: number;
  /** The time of the last reset, by the same clock as the events. */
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
  /** When the node appended it as the leader. */
  readonly appendedAtMs: number | null;
  /** When the node received it as a learner. */
  readonly receivedAtMs: number | null;
  /** When it became durable at this node. */
  readonly flushedAtMs: number | null;
  /** When the node, as the leader, learned that it was durable in two datacenters. */
  readonly committedAtMs: number | null;
  /** When it became visible to this node's readers. */
  readonly appliedAtMs: number | null;
}

/** Traces in the requested order. */
export interface NodeTraces {
  readonly datacenter: DatacenterId;
  readonly region: Region;
  readonly traces: readonly EntryTrace[];
}

export interface CommitRecord {
  readonly versionstamp: Versionstamp;
  readonly clientId: ClientId | null;
  readonly sequence: number;
  /** The client never retries a lower sequence. A later log command with such a sequence has no effect. */
  readonly finishedBelow: number;
}

/** The calls that a simulated node answers too. All methods throw KvorumError unreachable or deadline_exceeded (default timeout 5 s). */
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
  takeFigures(options: { readonly reset: boolean }): Promise<NodeMeasurements>;
  /** @param cursor the `next` of the previous page; null: start now */
  readJournal(cursor: JournalCursor | null, timeoutMs?: number): Promise<JournalPage>;
  /** Only recent entries have traces. @throws KvorumError invalid_argument — more than TRACED_INDEXES_MAX */
  traceEntries(indexes: readonly number[]): Promise<NodeTraces>;
  readCommits(range: { readonly fromIndex: number; readonly toIndex?: number }): AsyncIterable<{
    readonly commits: readonly CommitRecord[];
    readonly appliedIndex: number;
  }>;
  /** Cancels in-flight calls with KvorumError closed, so none keeps the process alive. */
  close(): void;
}
