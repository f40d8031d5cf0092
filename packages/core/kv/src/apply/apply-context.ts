// The context in which a command is applied and records its changes.
import type { WallMs } from "@kvorum/base";
import type { Versionstamp } from "@kvorum/keyspace";
import type { ExpiredLease, FailedAttempt, WrittenVersion } from "../operations/entry.ts";
import type { DatabaseStage } from "../state/database-stage.ts";
import type { ChecksummedWriter } from "./write-checksum.ts";

/** The changes of one entry. */
export interface EntryChanges {
  readonly writtenKeys: WrittenVersion[];
  readonly droppedDatabases: string[];
  readonly queuesChanged: Set<string>;
  readonly failedAttempts: FailedAttempt[];
  readonly expiredLeases: ExpiredLease[];
}

export interface ApplyContext {
  readonly writer: ChecksummedWriter;
  readonly databases: DatabaseStage;
  readonly changes: EntryChanges;
  /** The command's versionstamp. */
  readonly versionstamp: Versionstamp;
  /** The entry's leader time: the state machine's only clock. */
  readonly nowMs: WallMs;
}
