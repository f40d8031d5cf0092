// The final verdict on a read, and its observer.
import type { ClientId, InstantMs } from "@kvorum/base";
import type { Versionstamp } from "@kvorum/keyspace";
import type { ReplicaObserver, ServedRead } from "@kvorum/replica";

/** A version that a read missed because it was stale. */
export interface MissedVersion {
  /** Owns its bytes. For a dropped database, the first key that the read requested. */
  readonly key: Uint8Array;
  readonly versionstamp: Versionstamp;
  readonly commitAtMs: InstantMs;
  /** The writer; null if the commit named no client, or the leader wrote it (expiry, queues, a drop). */
  readonly writer: ClientId | null;
}

/** The verdict on one read that was not strong, after the fact (docs/reference/measurements.md, stalenessMs). */
export interface ReadVerdict extends ServedRead {
  /** The prefix of the first key or range read (keyPrefixOf in keyspace). */
  readonly keyPrefix: string;
  /** 0: the read was fresh. Otherwise read time - commit time of the first newer version of anything that it read. */
  readonly stalenessMs: number;
  /** The replica cannot tell what the read missed. `stalenessMs` is then an upper bound, and the rest is incomplete. */
  readonly isUndecided: boolean;
  /** Newer versions committed before the read, 0 when fresh. */
  readonly versionsMissed: number;
  /** The first missed version; null if the read was fresh. */
  readonly missed: MissedVersion | null;
  /**
   * For a client that the nodes track (RememberedClient): the first missed versions in log order, to be compared with
   * its recorded responses. Otherwise empty.
   */
  readonly missedVersions: readonly MissedVersion[];
  /** The first missed version that was the reader's own acknowledged write. Null without client-supplied metadata. */
  readonly readYourWrites: MissedVersion | null;
  /**
   * The first missed version contained in a state that the reader had already seen. Null without client-supplied
   * metadata.
   */
  readonly monotonicReads: MissedVersion | null;
}

/** Receives a replica's measurements and read verdicts. */
export interface VerdictObserver extends ReplicaObserver {
  readChecked?(verdict: ReadVerdict): void;
}
