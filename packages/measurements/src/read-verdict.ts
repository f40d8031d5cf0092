// What is said of a read once nothing can change it any more, and who wants to hear it.
import type { ClientId, InstantMs } from "@kvorum/base";
import type { Versionstamp } from "@kvorum/keyspace";
import type { ReplicaObserver, ServedRead } from "@kvorum/replica";

/** A version that a read should have shown, had it not been stale. */
export interface MissedVersion {
  /** Owns its bytes. Of a database that was dropped: the first key that the read asked for. */
  readonly key: Uint8Array;
  readonly versionstamp: Versionstamp;
  readonly commitAtMs: InstantMs;
  /** Who committed it; null: the commit named no client, or the leader wrote it (expiry, queues, a drop). */
  readonly writer: ClientId | null;
}

/** The verdict on one read that was not strong, after the fact (docs/reference/measurements.md, stalenessMs). */
export interface ReadVerdict extends ServedRead {
  /** Of the first key or range that it read (keyPrefixOf of keyspace). */
  readonly keyPrefix: string;
  /** 0: the read was fresh. Otherwise read time - commit time of the first newer version of anything that it read. */
  readonly stalenessMs: number;
  /** Newer versions committed before the read, 0 when fresh. */
  readonly versionsMissed: number;
  /** The first of them; null when fresh. */
  readonly missed: MissedVersion | null;
  /**
   * Of a client that the nodes remember, since it says nothing of itself (RememberedClient): the first of them in log order, for
   * whoever knows what it was told. Else empty.
   */
  readonly missedVersions: readonly MissedVersion[];
  /** The first of them that the reader had written itself, and had been told so before it read. Null without its own words. */
  readonly readYourWrites: MissedVersion | null;
  /** The first of them that a state had which an earlier answer to the reader came from. Null without its own words. */
  readonly monotonicReads: MissedVersion | null;
}

/** Hears what a replica measures, and the verdicts on its reads. */
export interface VerdictObserver extends ReplicaObserver {
  readChecked?(verdict: ReadVerdict): void;
}
