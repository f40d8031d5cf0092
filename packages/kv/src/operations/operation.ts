// Client requests and their outcomes: the same on the session stream, between nodes and in the simulator.
import type { DatacenterId, Epoch, ErrorCode, LogIndex, Region } from "@kvorum/base";
import type { Versionstamp } from "@kvorum/keyspace";
import type { AuditMetadata, ClientSource } from "./audit-metadata.ts";
import type { AtomicWrite, Delivery, QueueStep } from "./command.ts";
import type { KvEntry, ReadRange } from "./read.ts";
import type { TraceContext } from "./trace-context.ts";

/** A place in the log that a session has seen: in which lineage, and how far. */
export interface Bookmark {
  readonly epoch: Epoch;
  readonly index: LogIndex;
}

/** Per-read promise. */
export type Consistency =
  /** Linearizable: served by the leader. */
  | { readonly level: "strong" }
  /** Read your writes, monotonic reads: served by a replica at or past the bookmark. */
  | { readonly level: "session"; readonly bookmark: Bookmark }
  /** Served by a replica that can prove that it misses nothing older than this, in ms; else by the leader. */
  | { readonly level: "bounded"; readonly maxStalenessMs: number }
  /** A consistent prefix of the log, from the nearest live replica. */
  | { readonly level: "eventual" };

export type Operation = Asked & {
  /** The span that it is a part of. It travels beside the packed operation, and never into the log. */
  readonly trace?: TraceContext;
  /** Set by the node that authorized it, so that the leader can do so again. Absent: the root token, or none. Never in the log. */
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
      /** How long the client still waits, in ms. */
      readonly timeoutMs: number;
    }
  | {
      readonly kind: "read";
      /** All ranges are read from one snapshot. At most 10. */
      readonly ranges: readonly ReadRange[];
      readonly consistency: Consistency;
      readonly timeoutMs: number;
      /** Absent or "": the default one. One that was never written to is empty. */
      readonly database?: string;
      /** Of a client whose reads are audited. */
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
       * `session`: an answer is never older than the bookmark, whichever replica gives it. `strong`: the leader answers, each time
       * with what a strong read would see. Not `bounded`.
       */
      readonly consistency: Consistency;
      readonly timeoutMs: number;
      readonly database?: string;
      /** As of a read: of a client whose watches are audited. */
      readonly audit?: AuditMetadata;
    }
  /** Carried out by the leader, through the log. A `take` is answered when a message is due, or with none when the time is over. */
  | { readonly kind: "queue"; readonly step: QueueStep; readonly timeoutMs: number; readonly database?: string }
  /** The databases that were written to and not dropped, with their sizes: a strong read. */
  | { readonly kind: "list_databases"; readonly timeoutMs: number }
  /** Removes a database with everything in it, through the log. The default one is emptied. */
  | { readonly kind: "drop_database"; readonly database: string; readonly timeoutMs: number };

export interface DatabaseInfo {
  /** "": the default one. */
  readonly name: string;
  readonly records: number;
  /** Keys and values. */
  readonly bytes: number;
}

/** The replica that served a read, the state it used, and that state's age. */
export interface Provenance {
  readonly region: Region;
  readonly datacenter: DatacenterId;
  /** The applied versionstamp that the read was served at: position of the last applied entry. */
  readonly versionstamp: Versionstamp;
  /** freshnessAgeMs of the replica at the read; null when unknown (its source has been silent). 0 for a strong read. */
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
  /** Of a queue step; `deliveries` is empty except for a take. */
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
  /** Whether the client is still connected; a disconnected one is delivered no message. Absent: always connected. */
  readonly isThere?: () => boolean;
}

/** The gateway of a node: any operation, from any client, at any node; it answers exactly once. */
export interface Gateway {
  submit(operation: Operation, context: ClientContext, onOutcome: (outcome: Outcome) => void): void;
}
