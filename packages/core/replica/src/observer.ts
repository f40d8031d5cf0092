// What a replica reports: metrics, named as in docs/reference/measurements.md, and log events.
import type { InstantMs, LogIndex, Region } from "@kvorum/base";
import type {
  AppliedEntry,
  AppliedPosition,
  AuditMetadata,
  ClientSource,
  Consistency,
  ExpiredLease,
  FailedAttempt,
  ReadRange,
} from "@kvorum/kv";
import type { ReplicaEventName } from "./replica-events.ts";

/** A served read of any level but strong: the input of the staleness check. */
export interface ServedRead {
  /** A watch counts as one read each time that it delivers a change. */
  readonly kind: "read" | "watch";
  readonly clientRegion: Region;
  readonly source: ClientSource;
  readonly level: Consistency["level"];
  readonly readAtMs: InstantMs;
  /** The last applied entry of the state that served it. */
  readonly position: AppliedPosition;
  /** "" is the default database. */
  readonly database: string;
  /** The ranges actually covered: truncated at the last key if a limit was reached. */
  readonly ranges: readonly ReadRange[];
  /** The client's audit metadata, or null. */
  readonly audit: AuditMetadata | null;
}

/** What an applied entry changed. */
export interface EntryWrites
  extends Pick<AppliedEntry, "epoch" | "index" | "commands" | "writtenKeys" | "droppedDatabases"> {
  readonly commitAtMs: InstantMs;
}

/** Receives what is needed to compute a read's staleness later. Called on the replica's loop. */
export interface ReadObserver {
  /**
   * Called when a read was served; readAtMs never decreases from call to call.
   * @param missed entries applied before the read but hidden from it, in log order
   */
  served(read: ServedRead, missed: readonly EntryWrites[]): void;
  /** An entry of known commit time was applied; a read served since may have seen it. */
  applied(writes: EntryWrites): void;
  /**
   * Entries of unknown commit time were applied, none of them committed before `sinceMs`.
   * @param writes null if they are unknown too: a snapshot skipped the entries, or a failover abandoned them
   */
  appliedUntimed(writes: EntryWrites | null, sinceMs: InstantMs): void;
  /** Everything committed before `asOfMs` has been applied. NaN: unknown. */
  completeAsOf(asOfMs: InstantMs): void;
}

/**
 * The steps of an entry at one replica, in order: appended by the leader, or received from a source; flushed (durable
 * in this datacenter); committed, when the leader learns it; applied (visible to readers).
 */
export type EntryStep = "appended" | "received" | "flushed" | "committed" | "applied";

/** How far a replica has got. `snapshot`: it has begun to fetch one that ends at the position. */
export type JournalStepKind = "received" | "flushed" | "applied" | "snapshot";

/** Receives the raw events from which a scenario computes lag, staleness and data at risk across all replicas. */
export interface JournalWriter {
  /** Whether a client is reading it. */
  readonly isFollowed: boolean;
  /** The position may go back, after a restart or a failover. */
  step(
    kind: JournalStepKind,
    position: AppliedPosition,
    at: { readonly isLearner: boolean; readonly atMs: InstantMs },
  ): void;
  /** The commit time is NaN if unknown. */
  entry(entry: EntryWrites & { readonly sizeBytes: number }, role: "leader" | "follower" | "learner"): void;
  read(read: ServedRead): void;
}

/** Receives every sample on the replica's loop: must be cheap and must not throw. */
export interface ReplicaObserver {
  readonly journal?: JournalWriter;
  /** Leader: time from append until durable in two datacenters. */
  quorum(durationMs: number): void;
  /** Learner: time from commit until received, flushed, applied. One sample per entry. */
  shipLag(lagMs: number): void;
  durableLag(lagMs: number): void;
  replicationLag(lagMs: number): void;
  /**
   * Learner: got entries whose commit times it does not know, from a snapshot or from a source that has forgotten them.
   * @param lagMsMax an upper bound of their lag; NaN for entries that it replays after a restart, or that predate it
   */
  lagUnknown(entries: number, lagMsMax: number): void;
  /** Leader: a commit was acknowledged while this many datacenters held it on disk. */
  acknowledged(datacentersDurable: number): void;
  /** Leader: an attempt at a queue message has failed. */
  attemptFailed?(attempt: FailedAttempt): void;
  /** Leader: the lease of a queue message has expired. */
  leaseExpired?(lease: ExpiredLease): void;
  /**
   * An entry reached a step here. The time is on the clock shared by all processes of a machine. Called for every
   * entry.
   */
  entryStep(step: EntryStep, index: LogIndex, atMs: InstantMs): void;
  /** An event for the log, also used to break down failover time. */
  event(name: ReplicaEventName, details: Readonly<Record<string, unknown>>): void;
}

/** Discards metrics and logs: embedders have the responses, and a simulated cluster has its status. */
export const SILENT_OBSERVER: ReplicaObserver = {
  quorum: () => undefined,
  shipLag: () => undefined,
  durableLag: () => undefined,
  replicationLag: () => undefined,
  lagUnknown: () => undefined,
  acknowledged: () => undefined,
  entryStep: () => undefined,
  event: () => undefined,
};
