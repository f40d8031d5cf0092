// A history: clients' requests and responses, as events in the order in which one observer saw them.
//
// The first eight fields of an event are the format that external checkers read. The optional ones are for kvorum's own
// checkers. Keys and values are strings (JSON, typed where JSON cannot represent a value): the recorder formats them,
// and the checkers only compare them. Checking is most precise when all written values are unique.
//
// A process is a strictly sequential client: it has at most one operation in flight, and invokes nothing after an
// operation with an unknown outcome.

/**
 * invoke: the client sent it; ok: it was acknowledged; fail: it certainly had no effect; info: its outcome is unknown,
 * and it may take effect at any time after its invocation, or never.
 */
export type EventType = "invoke" | "ok" | "fail" | "info";

export type ConsistencyLevel = "strong" | "session" | "bounded" | "eventual";

/** One key as a read saw it. An absent key has neither value nor versionstamp. */
export interface KeyObservation {
  readonly key: string;
  readonly value: string | null;
  /** 20 hex digits; null for an absent key, or where the writer of the history does not know it. */
  readonly versionstamp: string | null;
}

/** Precondition of a commit: the key's versionstamp, or null for "the key is absent". */
export interface CheckRecord {
  readonly key: string;
  readonly versionstamp: string | null;
}

export type MutationRecord =
  | { readonly kind: "set"; readonly key: string; readonly value: string }
  | { readonly kind: "delete"; readonly key: string };

/** Attempts that carry the same pair are one commit. */
export interface CommitIdRecord {
  readonly clientId: string;
  readonly sequence: number;
}

/** The replica that served a read, and its state. */
export interface ProvenanceRecord {
  readonly region: string;
  readonly datacenter: string;
  /** Incremented whenever the replica loses its disk: its state is monotonic only within one incarnation. Null if unknown. */
  readonly incarnation: number | null;
  /** The applied versionstamp that the read was served at: 20 hex digits. */
  readonly versionstamp: string;
  /** The staleness that the replica reported; null if unknown. */
  readonly ageMs: number | null;
}

/** The log position that a session had seen at the invocation. */
export interface BookmarkRecord {
  readonly epoch: number;
  readonly index: number;
}

export interface HistoryEvent {
  readonly process: string;
  readonly type: EventType;
  /** `read` observes; every other name (`write`, `commit`, `delete`, …) is a commit. */
  readonly f: string;
  /** The key, where the operation has exactly one. */
  readonly key: string | null;
  /** The value written to or read from `key`; null for a delete or an absent key. */
  readonly value: string | null;
  /** Of the commit, or of the value read: 20 hex digits. */
  readonly versionstamp: string | null;
  /** Since any common origin, in ns; a safe integer ≥ 0. All events of a history share one clock. */
  readonly timeNs: number;
  /** What a read asked for; null counts as strong. */
  readonly consistency: ConsistencyLevel | null;

  /** Of an invocation of a read of several keys. */
  readonly keys?: readonly string[];
  /**
   * What a read of several keys saw, of one snapshot. A range read lists every key that the workload knows in the
   * covered range, absent ones too, so that a missing entry is seen.
   */
  readonly reads?: readonly KeyObservation[];
  readonly checks?: readonly CheckRecord[];
  /** The mutations of a commit with none or several; a single one is in `key` and `value`. */
  readonly mutations?: readonly MutationRecord[];
  /** For a failed commit: the indexes of all failed checks. */
  readonly failedChecks?: readonly number[];
  readonly commitId?: CommitIdRecord;
  /** Operations that share a session are guaranteed read-your-writes and monotonic reads. */
  readonly session?: string;
  readonly bookmark?: BookmarkRecord;
  readonly maxStalenessMs?: number;
  readonly provenance?: ProvenanceRecord;
  /** When the replica took the snapshot, on the history's clock, where the writer of the history knows it. */
  readonly servedAtNs?: number;
  readonly clientRegion?: string;
  /** Code of a fail or info. A fail of a commit without one is a failed check. */
  readonly error?: string;
}
