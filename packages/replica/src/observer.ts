// What a replica reports: metrics, named as in docs/reference/measurements.md, and log events.
import type { InstantMs, LogIndex, Region } from "@kvorum/base";
import type { AppliedEntry, AppliedPosition, AuditMetadata, ClientSource, Consistency, ReadRange } from "@kvorum/kv";
import type { ReplicaEventName } from "./replica-events.ts";

/** A read as it was served, of any level but strong: what its verdict is about. */
export interface ServedRead {
  /** A watch is one each time that it shows something. */
  readonly kind: "read" | "watch";
  readonly clientRegion: Region;
  readonly source: ClientSource;
  readonly level: Consistency["level"];
  readonly readAtMs: InstantMs;
  /** The last applied entry of the state that served it. */
  readonly position: AppliedPosition;
  /** "": the default one. */
  readonly database: string;
  /** What it really covered: cut at the last key if a limit was reached. */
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
   * A read was answered; readAtMs never decreases from call to call.
   * @param missed entries that were applied before the read, in log order, and that it was not shown
   */
  served(read: ServedRead, missed: readonly EntryWrites[]): void;
  /** An entry was applied; a read served since may have seen it. The commit time is NaN if unknown. */
  applied(writes: EntryWrites): void;
  /** Everything committed before `asOfMs` has been applied. NaN: unknown. */
  completeAsOf(asOfMs: InstantMs): void;
}

/**
 * What happens to an entry at one replica, in this order: appended by the leader, or received from a source; flushed, so durable in
 * this datacenter; committed, as the leader learns it; applied, so visible to readers.
 */
export type EntryStep = "appended" | "received" | "flushed" | "committed" | "applied";

/** Receives every sample on the replica's loop: must be cheap and must not throw. */
export interface ReplicaObserver {
  /** Leader: append to durable in two datacenters. */
  quorum(durationMs: number): void;
  /** Learner: commit time to received, flushed, applied. One sample per entry. */
  shipLag(lagMs: number): void;
  durableLag(lagMs: number): void;
  replicationLag(lagMs: number): void;
  /** Learner: applied an entry with an unknown commit time (it predates a restart of the source). */
  lagUnknown(): void;
  /** Leader: a commit was acknowledged while this many datacenters held it on disk. */
  acknowledged(datacentersDurable: number): void;
  /** An entry took a step here, at an instant of the clock that all processes of a machine share. Called for every entry. */
  entryStep(step: EntryStep, index: LogIndex, atMs: InstantMs): void;
  /** An event for the log, also used to break down failover time. */
  event(name: ReplicaEventName, details: Readonly<Record<string, unknown>>): void;
}
