// A read-only log, in any storage format.
import type { LogIndex, Term } from "@kvorum/base";
import type { Entry, HardState, LogBase } from "@kvorum/raft";
import type { LineageRecord } from "@kvorum/replica";

export interface StoredLog extends AsyncDisposable {
  readonly hardState: HardState;
  readonly lineage: LineageRecord;
  readonly base: LogBase;
  /** base.index when it holds no entry. */
  readonly lastIndex: LogIndex;
  /** The term of an entry or of the base; undefined outside the log. */
  termAt(index: LogIndex): Term | undefined;
  /** Entries from..to inclusive, at least one if present, at most about `bytesMax` of frames. They own their bytes. */
  slice(from: LogIndex, to: LogIndex, bytesMax: number): readonly Entry[];
  close(): Promise<void>;
}
