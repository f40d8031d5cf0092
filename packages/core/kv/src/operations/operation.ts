// Client requests and their outcomes: the same on the session stream, between nodes and in the simulator.
import type { DatacenterId, ErrorCode, Region, WallMs } from "@kvorum/base";
import type { Versionstamp } from "@kvorum/keyspace";
import type { AuditMetadata, ClientSource } from "./audit-metadata.ts";
import type { AtomicWrite, Delivery, QueueStep } from "./command.ts";
import type { Bookmark, KvEntry, ReadRange } from "./read.ts";
import type { TraceContext } from "./trace-context.ts";

/**
 * The media type with which kvorum's client and a node use the KV Connect metadata exchange to resolve a database URL
 * to the cluster's gRPC ports.
 */
export const DISCOVERY_MEDIA_TYPE = "application/vnd.kvorum.directions+json";

/** The consistency level of a read. */
export type Consistency =
  /** Linearizable: served by the leader. */
  | { readonly level: "strong" }
  /** Read your writes, monotonic reads: served by a replica at or past the bookmark. */
  | { readonly level: "session"; readonly bookmark: Bookmark }
  /** Served by a replica that can prove that it is at most this stale, in ms; otherwise by the leader. */
  | { readonly level: "bounded"; readonly maxStalenessMs: number }
  /** A consistent prefix of the log, from the nearest live replica. */
  | { readonly level: "eventual" };

export type Operation = Asked & {
  /** The parent span. Sent alongside the encoded operation, and never written to the log. */
  readonly trace?: TraceContext;
  /**
   * Set by the authorizing node, so that the leader can authorize again. Absent: the root token, or none. Never in the
   * log.
   */
  readonly tokenId?: TokenId;
};

/** Identifies a token without its secret: its name, and the log position at which it was added. */
export interface TokenId extends Bookmark {
  readonly name: string;
}

type Asked =
  | {
      readonly kind: "commit";
      readonly write: AtomicWrite;
      /** The write as encoded by encodeCommand, if it arrived that way; avoids re-encoding it for the log. */
      readonly command?: Uint8Array;
      /** Makes the write's expiries and delivery times durations since this time; the leader counts them from its own. */
      readonly timesFromMs?: WallMs;
      /**
       * Marks a resend: an earlier attempt may have been applied, after this versionstamp. The leader refuses it with
       * `sequence_reused` if deduplication might not recognize it. Never in the log.
       */
      readonly firstSentAfter?: Versionstamp;
      /** The client's remaining timeout, in ms. */
      readonly timeoutMs: number;
    }
  | {
      readonly kind: "read";
      /** All ranges are read from one snapshot. At most 10. */
      readonly ranges: readonly ReadRange[];
      readonly consistency: Consistency;
      readonly timeoutMs: number;
      /** Absent or "": the default database. A database that was never written to is empty. */
      readonly database?: string;
      /** Entries that expire say when. */
      readonly withExpiry?: true;
      /** Set by a client whose reads are audited. */
      readonly audit?: AuditMetadata;
    }
  /**
   * A long poll. Returns like a read of these keys, one range each, as soon as a versionstamp differs from `seen`, or
   * with the current values on timeout. Multiple changes are coalesced into one response.
   */
  | {
      readonly kind: "watch";
      /** At most 10. */
      readonly keys: readonly Uint8Array[];
      /** Per key: its versionstamp, or null if absent. A null list requests an immediate response. */
      readonly seen: readonly (Versionstamp | null)[] | null;
      /**
       * `session`: a response is never older than the bookmark, whichever replica serves it. `strong`: the leader
       * serves every response as a strong read. `bounded` is not supported.
       */
      readonly consistency: Consistency;
      readonly timeoutMs: number;
      readonly database?: string;
      /** Set by a client whose watches are audited, as for a read. */
      readonly audit?: AuditMetadata;
    }
  /** Executed by the leader, through the log. A `take` returns when a message is due, or empty on timeout. */
  | { readonly kind: "queue"; readonly step: QueueStep; readonly timeoutMs: number; readonly database?: string }
  /** Lists the databases that were written to and not dropped, with their sizes. A strong read. */
  | { readonly kind: "list_databases"; readonly timeoutMs: number }
  /** Removes a database and all its contents, through the log. The default database is emptied. */
  | { readonly kind: "drop_database"; readonly database: string; readonly timeoutMs: number };

export interface DatabaseInfo {
  /** "": the default database. */
  readonly name: string;
  readonly records: number;
  /** Total size of keys and values. */
  readonly bytes: number;
}

/** The replica that served a read, the state it used, and that state's age. */
export interface Provenance {
  readonly region: Region;
  readonly datacenter: DatacenterId;
  /** The applied versionstamp that the read was served at: position of the last applied entry. */
  readonly versionstamp: Versionstamp;
  /** The state had every commit that was acknowledged this long before the read; null if unknown. 0 for a strong read. */
  readonly ageMs: number | null;
  readonly strong: boolean;
}

export type Outcome =
  | {
      readonly kind: "committed";
      readonly versionstamp: Versionstamp;
      /** Datacenters that held the commit on disk when it was acknowledged. */
      readonly datacentersDurable: number;
    }
  | { readonly kind: "check_failed"; readonly failedChecks: readonly number[] }
  /** The outcome of a queue step; `deliveries` is empty except for a take. */
  | { readonly kind: "queue"; readonly deliveries: readonly Delivery[] }
  | { readonly kind: "databases"; readonly databases: readonly DatabaseInfo[] }
  | { readonly kind: "database_dropped" }
  | { readonly kind: "read"; readonly ranges: readonly (readonly KvEntry[])[]; readonly provenance: Provenance }
  | {
      readonly kind: "failed";
      readonly code: ErrorCode;
      readonly message: string;
      readonly leader: DatacenterId | null;
    };

/** The caller. */
export interface ClientContext {
  readonly clientRegion: Region;
  /** Absent: the SDK in the same process. */
  readonly source?: ClientSource;
  /** The client's access token. It never leaves the node that received it. */
  readonly token?: string | undefined;
  /** The id of the history that the client has used. A replica of another history refuses the operation. */
  readonly history?: string | undefined;
  /**
   * Whether the client is still connected; no message is delivered to a disconnected client. Absent: always connected.
   */
  readonly isConnected?: () => boolean;
}

/** A node's gateway: accepts any operation from any client at any node, and responds exactly once. */
export interface Gateway {
  submit(operation: Operation, context: ClientContext, onOutcome: (outcome: Outcome) => void): void;
}

/**
 * Lets a client that knows the leader send leader-only operations directly to it.
 * Whether only the leader can serve it. An empty session read validates its bookmark, and the leader knows of the
 * latest failover.
 */
export function isForLeader(operation: Operation): boolean {
  switch (operation.kind) {
    case "read": {
      const { consistency, ranges } = operation;
      return consistency.level === "strong" || (consistency.level === "session" && ranges.length === 0);
    }
    case "watch":
      return operation.consistency.level === "strong";
    case "commit":
    case "queue":
    case "list_databases":
    case "drop_database":
      return true;
  }
}

/** Watches and takes are long polls: they return on an event or at their timeout, and can be cancelled safely. */
export function isLongPoll(operation: Operation): boolean {
  return operation.kind === "watch" || (operation.kind === "queue" && operation.step.kind === "take");
}

/** A read of no keys, by which the SDK finds out what a node can serve. It returns only its provenance. */
export function isProbe(operation: Operation): boolean {
  return operation.kind === "read" && operation.ranges.length === 0 && operation.consistency.level !== "session";
}

/** A failure that names no leader to retry at. */
export function failedOutcome(code: ErrorCode, message: string): Outcome {
  return { kind: "failed", code, message, leader: null };
}
