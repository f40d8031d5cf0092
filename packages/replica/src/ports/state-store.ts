// The applied state of one replica. Not flushed per entry: it is rebuilt from a checkpoint and the log.
import { KvorumError } from "@kvorum/base";
import type { StateReader, StateTable, StateWriter } from "@kvorum/kv";
import type { DiskCapacity } from "./disk-capacity.ts";

/** One row of one table; owns its bytes. */
export interface StateRow {
  readonly table: StateTable;
  readonly key: Uint8Array;
  readonly value: Uint8Array;
}

/** A point-in-time view of the whole state, unaffected by concurrent transactions. Must be closed. */
export interface StateSnapshot {
  read<T>(work: (reader: StateReader) => T): T;
  /**
   * Rows of all tables in a fixed order, after the row `after` (from the beginning when null): at least one, then as many as
   * stay within about `bytesMax`; none at the end.
   */
  rows(after: Pick<StateRow, "table" | "key"> | null, bytesMax: number): readonly StateRow[];
  close(): void;
}

/** A state that is being received, beside the one in use. */
export interface StateInstall {
  /** Rows in the order in which a snapshot gives them. Synchronous; need not be durable. */
  put(rows: readonly StateRow[]): void;
  /**
   * Flushes it, and takes it in place of the old one, atomically: a crash at any point leaves the old or the new. Reads and
   * transactions see the new one once this resolves; none may run meanwhile.
   */
  finish(): Promise<void>;
  /** Discards the install. Idempotent, and a no-op after finish. */
  abort(): Promise<void>;
}

export interface StateUsage {
  /** The size of the file, and so of a checkpoint. */
  readonly sizeBytes: number;
  /** The same without free pages. */
  readonly inUseBytes: number;
}

/** For a state that fails a checksum. Its store has failed, and repairs itself when it is opened again. */
export function stateCorrupt(message: string): KvorumError {
  return new KvorumError("data_corrupt", message, { details: { isRepairable: true } });
}

/** Whether `stateCorrupt` has made it. */
export function isStateCorrupt(thrown: unknown): thrown is KvorumError {
  return thrown instanceof KvorumError && thrown.code === "data_corrupt" && thrown.details.isRepairable === true;
}

export interface StateStore {
  /** Cheap, and up to a second old. @throws KvorumError data_corrupt — a background scrub has found corruption */
  readonly usage: StateUsage;
  /**
   * Of the disk that it shares with the log. With it `checkpoint`, `openSnapshot`, and `put` and `finish` of an install may throw
   * `outOfSpace`, and the store continues. Without it a full disk is a failed one.
   */
  readonly capacity?: DiskCapacity | undefined;
  /** Runs `work` on one consistent snapshot. Bytes it returns must be copied by `work` if they outlive the call. */
  read<T>(work: (reader: StateReader) => T): T;
  /**
   * Runs `work` in one atomic transaction, synchronously: after a crash all of it is there or nothing.
   * Reads that follow see it; it need not be on disk yet. A killed process may lose it, unless a read has followed.
   */
  transact<T>(work: (writer: StateWriter) => T): T;
  /**
   * Resolves once the state as of this call, or a later one, would survive power loss; the log may then be compacted up
   * to that index. Does not block transactions or reads. At most one at a time.
   */
  checkpoint(): Promise<void>;
  openSnapshot(): StateSnapshot;
  /** How many rows all tables have together, about. */
  readonly rowsEstimated: number;
  /** The size of a table, without a scan. Call it inside `read`. */
  countRows(table: StateTable): number;
  /** One at a time; what an earlier process left unfinished is gone. */
  beginInstall(): Promise<StateInstall>;
  close(): Promise<void>;
}
