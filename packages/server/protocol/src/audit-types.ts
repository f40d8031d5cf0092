// The audit of an application's eventual reads: node state and operator requests (docs/guides/audit.md).
import type { ClientId, DatacenterId, InstantMs, Region, WallMs } from "@kvorum/base";
import type { Versionstamp } from "@kvorum/keyspace";
import type { Bookmark, ClientSource } from "@kvorum/kv";

export interface AuditPlan {
  /** The same on every node. A node that returns another id, or none, missed the start request. */
  readonly auditId: string;
  /** The number of key parts to group by: 0..AUDIT_PREFIX_PARTS_MAX. */
  readonly prefixParts: number;
  /** 0..AUDIT_EXAMPLES_MAX, per node. */
  readonly examplesMax: number;
}

/** The grouping key of reads at one node. */
export interface AuditGroup {
  /** "": the default database. */
  readonly database: string;
  /** The key prefix as text: `["cart","7"]`. A read of several kinds of keys lists all prefixes, joined by ` + `. */
  readonly keyPrefix: string;
  readonly clientRegion: Region;
  readonly source: ClientSource;
  /** Each update that a watch delivers counts as a read. */
  readonly readKind: "read" | "watch";
  /** The user-supplied client name, or "". */
  readonly clientName: string;
  /** "": unknown. */
  readonly callSite: string;
}

export interface AuditGroupTotals {
  readonly group: AuditGroup;
  /** Reads that were checked. */
  readonly reads: number;
  readonly stale: number;
  readonly staleness: EncodedHistogram;
  readonly versionsMissedMax: number;
  /** Reads that missed an acknowledged write of the same client. */
  readonly readYourWrites: number;
  /** Reads that missed a version that their client had already seen. */
  readonly monotonicReads: number;
}

/** A version that a read missed. */
export interface AuditMissedVersion {
  /** The key, formatted as text. */
  readonly key: string;
  readonly versionstamp: Versionstamp;
  readonly committedAtMs: WallMs;
  /** null: the commit named no client, or the leader wrote it. */
  readonly writer: ClientId | null;
}

/** A read that missed at least one version. */
export interface AuditStaleRead {
  readonly group: AuditGroup;
  readonly readAtMs: WallMs;
  /** The last entry visible to the read. */
  readonly position: Bookmark;
  readonly stalenessMs: number;
  readonly versionsMissed: number;
}

/** One stale read, and a version that it missed. */
export interface AuditExample extends AuditStaleRead {
  readonly kind: "stale" | "read_your_writes" | "monotonic_reads";
  /** The reader's id; null if it sent none. */
  readonly clientId: ClientId | null;
  readonly missed: AuditMissedVersion;
}

/** A response delivered to a client that sends no context (RememberedClient of kv). */
export interface AuditResponse {
  readonly client: string;
  /** `acknowledged`: the client's commit; `saw`: the state that served one of its reads. */
  readonly kind: "acknowledged" | "saw";
  readonly versionstamp: Versionstamp;
  /** When the response reached the client, by the clock that all processes of a machine share. */
  readonly atMs: InstantMs;
}

/** A stale read by such a client. Other nodes' responses may show that it violated a session guarantee. */
export interface AuditOpenRead extends AuditStaleRead {
  readonly client: string;
  /** Responses delivered up to this time count, by the clock of AuditResponse. */
  readonly knownUntilMs: InstantMs;
  /** The first versions that the read missed. */
  readonly missed: readonly AuditMissedVersion[];
  /** Already counted from its own node's responses. */
  readonly readYourWrites: boolean;
  readonly monotonicReads: boolean;
}

export interface NodeAudit {
  readonly datacenter: DatacenterId;
  readonly region: Region;
  /** `none`: this process never started an audit. */
  readonly status: "none" | "running" | "stopped";
  readonly plan: AuditPlan | null;
  readonly startedAtMs: WallMs;
  /** How long the oldest read has waited for its verdict; null if none is pending. */
  readonly openForMs: number | null;
  /** Checked but not grouped, because the group limit was reached. */
  readonly readsUngrouped: number;
  /** Dropped without a verdict, because too many were pending. */
  readonly readsUnjudged: number;
  readonly groups: readonly AuditGroupTotals[];
  /** Violations first, then the stalest. */
  readonly examples: readonly AuditExample[];
  /** In chronological order. */
  readonly told: readonly AuditResponse[];
  readonly openReads: readonly AuditOpenRead[];
  /** Reads not kept for cross-node comparison, because the limit was reached. */
  readonly readsUncompared: number;
}

/** All methods throw KvorumError unreachable or deadline_exceeded. */
export interface AuditCalls {
  /** Starts counting every eventual read by name. Discards the running audit, if any. */
  startAudit(plan: AuditPlan): Promise<void>;
  /** Reads already served still get their verdict. Does nothing if no audit is running. */
  stopAudit(): Promise<void>;
  takeAudit(): Promise<NodeAudit>;
}

/** HdrHistogram V2 compressed, base64, of microseconds; empty string: nothing recorded. */
export type EncodedHistogram = string;
