// A read awaiting its verdict, and then the verdict itself. One object serves both, since every eventual read allocates
// one.
import type { InstantMs, Region } from "@kvorum/base";
import { KEY_PREFIX_OTHER, keyPrefixOf, partsOfVersionstamp } from "@kvorum/keyspace";
import type { AppliedPosition, AuditMetadata, ClientSource, Consistency, ReadRange } from "@kvorum/kv";
import type { ServedRead } from "@kvorum/replica";
import { STALE_READ_VERSIONS_KEPT_MAX, STALE_READ_VERSIONS_MAX } from "./limits.ts";
import {
  breaksMonotonicReads,
  breaksReadYourWrites,
  type CommittedVersion,
  missedVersionOf,
} from "./missed-version.ts";
import type { MissedVersion, ReadVerdict } from "./read-verdict.ts";

/** Shared, since nearly every read misses nothing. */
const NONE: readonly MissedVersion[] = [];

export class PendingRead implements ReadVerdict {
  readonly kind: ServedRead["kind"];
  readonly clientRegion: Region;
  readonly source: ClientSource;
  readonly level: Consistency["level"];
  readonly readAtMs: InstantMs;
  readonly position: AppliedPosition;
  readonly database: string;
  readonly ranges: readonly ReadRange[];
  readonly audit: AuditMetadata | null;
  stalenessMs = 0;
  isUndecided = false;
  versionsMissed = 0;
  missed: MissedVersion | null = null;
  readYourWrites: MissedVersion | null = null;
  monotonicReads: MissedVersion | null = null;
  missedVersions: readonly MissedVersion[] = NONE;

  constructor(read: ServedRead, ranges: readonly ReadRange[] = read.ranges) {
    this.kind = read.kind;
    this.clientRegion = read.clientRegion;
    this.source = read.source;
    this.level = read.level;
    this.readAtMs = read.readAtMs;
    this.position = read.position;
    this.database = read.database;
    this.ranges = ranges;
    this.audit = read.audit;
  }

  get keyPrefix(): string {
    const [first] = this.ranges;
    return first === undefined ? KEY_PREFIX_OTHER : keyPrefixOf(first.start);
  }

  /** Records a version of a key that was read. It counts if it was committed before the read and not returned. */
  miss(version: CommittedVersion): void {
    const { written, commitAtMs } = version;
    const isShown = partsOfVersionstamp(written.versionstamp).index <= this.position.index;
    if (isShown || !(commitAtMs < this.readAtMs)) {
      return;
    }
    if (this.missed === null) {
      this.missed = missedVersionOf(version);
      this.stalenessMs = Math.max(this.stalenessMs, this.readAtMs - commitAtMs);
    }
    this.countMissed(1);
    this.verifySession(version);
  }

  countMissed(versions: number): void {
    this.versionsMissed = Math.min(this.versionsMissed + versions, STALE_READ_VERSIONS_MAX);
  }

  /** Whether a later version can change more than the count and `readYourWrites`. */
  needsVersionsAfter(version: CommittedVersion): boolean {
    const { audit } = this;
    if (this.missed === null || audit === null) {
      return this.missed === null;
    }
    if (audit.remembered !== undefined) {
      return this.missedVersions.length < STALE_READ_VERSIONS_KEPT_MAX;
    }
    // What the session has seen precedes later versions too, unless it is of an epoch that this replica has yet to reach.
    return (
      this.monotonicReads === null && (audit.seen?.epoch ?? 0) > partsOfVersionstamp(version.written.versionstamp).epoch
    );
  }

  /** Whether a version of its own client could still show a violation. */
  get awaitsOwnWrite(): boolean {
    return this.audit?.clientId != null && this.audit.remembered === undefined && this.readYourWrites === null;
  }

  /** Records that the read may have missed versions that were committed from `sinceMs` on. */
  leaveUndecided(sinceMs: InstantMs): void {
    if (sinceMs < this.readAtMs) {
      this.isUndecided = true;
      this.stalenessMs = Math.max(this.stalenessMs, this.readAtMs - sinceMs);
    }
  }

  /** Precondition: the read missed this version. */
  verifySession(version: CommittedVersion): void {
    const { audit } = this;
    if (audit === null) {
      return;
    }
    if (audit.remembered !== undefined) {
      // This client's responses are recorded elsewhere.
      if (this.missedVersions.length < STALE_READ_VERSIONS_KEPT_MAX) {
        this.missedVersions = [...this.missedVersions, missedVersionOf(version)];
      }
      return;
    }
    if (this.readYourWrites === null && breaksReadYourWrites(audit, version)) {
      this.readYourWrites = missedVersionOf(version);
    }
    if (this.monotonicReads === null && breaksMonotonicReads(audit, version)) {
      this.monotonicReads = missedVersionOf(version);
    }
  }
}
