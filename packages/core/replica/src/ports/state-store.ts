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
  /** False once closed, which the store does itself when the snapshot costs too much disk space. */
  readonly isOpen: boolean;
  read<T>(work: (reader: StateReader) => T): T;
  /**
   * Rows of all tables in a fixed order, after the row `after` (from the start if null): at least one, up to about
   * `bytesMax`; empty at the end.
   */
  rows(after: Pick<StateRow, "table" | "key"> | null, bytesMax: number): readonly StateRow[];
  close(): void;
}

/** A staging state that is being received, alongside the one in use. */
export interface StateInstall {
  /** Writes rows in snapshot order. Synchronous; need not be durable. */
  put(rows: readonly StateRow[]): void;
  /**
   * Flushes the new state and atomically replaces the old one: a crash at any point leaves one or the other. Reads and
   * transactions see the new state once this resolves; none may run meanwhile.
   */
  finish(): Promise<void>;
  /** Discards the install. Idempotent, and a no-op after finish. */
  abort(): Promise<void>;
}

export interface StateUsage {
  /** The size of the file, and so of a checkpoint. */
  readonly sizeBytes: number;
  /** The size of the state without free pages. */
  readonly inUseBytes: number;
}

/** The error for a state that fails a checksum. Its store has failed, and repairs itself when it is reopened. */
export function stateCorrupt(message: string): KvorumError {
  return new KvorumError("data_corrupt", message, {
    details: { isRepairable: true },
    remedy: "keep the directory and open it again, which restores the state from its checkpoint; then check the disk",
  });
}

/** Whether the error was created by `stateCorrupt`. */
export function isStateCorrupt(thrown: unknown): thrown is KvorumError {
  return thrown instanceof KvorumError && thrown.code === "data_corrupt" && thrown.details.isRepairable === true;
}

export interface StateStore {
  /**
   * Whether the state may lack entries that it once had. The store sets this when it opens at its checkpoint or empty, as after a
   * power failure. It survives restarts.
   */
  readonly isIncomplete: boolean;
  setIncomplete(isIncomplete: boolean): void;
  /** Cheap, and up to a second old. @throws KvorumError data_corrupt — a background scrub has found corruption */
  readonly usage: StateUsage;
  /**
   * The capacity of the disk shared with the log. If set, `checkpoint`, `openSnapshot`, and an install's `put` and
   * `finish` may throw `outOfSpace`, and the store remains usable. If not, a full disk is a disk failure.
   */
  readonly capacity?: DiskCapacity | undefined;
  /** Runs `work` on one consistent snapshot. Bytes it returns must be copied by `work` if they outlive the call. */
  read<T>(work: (reader: StateReader) => T): T;
  /**
   * Runs `work` synchronously in one transaction, which is atomic across a crash. Later reads see it, but it need not
   * be on disk yet. A killed process may lose it, unless a read has followed.
   */
  transact<T>(work: (writer: StateWriter) => T): T;
  /**
   * Resolves once the state as of this call, or a later one, would survive power loss; the log may then be compacted up
   * to that index. Does not block transactions or reads. At most one at a time.
   */
  checkpoint(): Promise<void>;
  /** @throws KvorumError resource_exhausted — too many are open */
  openSnapshot(): StateSnapshot;
  /** The approximate row count of all tables. */
  readonly rowsEstimated: number;
  /** The size of a table, without a scan. Call it inside `read`. */
  countRows(table: StateTable): number;
  /** At most one install at a time; one left unfinished by an earlier process is discarded. */
  beginInstall(): Promise<StateInstall>;
  close(): Promise<void>;
}
