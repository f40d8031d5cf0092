// One LMDB environment with a state's tables, in its own directory. A store switches to a new one when it installs a
// received state; snapshots of the old one may outlive the switch.
//
// Commits are not synced (noSync). The state is rebuilt from its checkpoint and the log, so a power failure costs a
// replay, not data. After a process kill, the page cache still holds every commit intact.
import { join } from "node:path";
import { compareBytes } from "@kvorum/base";
import type { StateReader, StateTable } from "@kvorum/kv";
import type { Database, RangeOptions, Transaction } from "lmdb";
import type { FolderCapacity } from "../disk/folder-capacity.ts";
import { syncFile } from "../disk/synced-file.ts";
import { COPIED_ENCODING } from "./copied-encoding.ts";
import { type BinaryDatabase, closeEnvironment, openEnvironment } from "./environment.ts";
import { JoinedCommits } from "./joined-commits.ts";
import { SparePages } from "./spare-pages.ts";

type Tables = Readonly<Record<StateTable, Database<Uint8Array, Uint8Array>>>;
type RangeBounds = Parameters<StateReader["range"]>[1];

/** One use of a read transaction, which lmdb-js may share among several. */
export interface SnapshotHandle {
  readonly transaction: Transaction;
}

export class StateEnvironment {
  readonly directory: string;
  readonly #environment: BinaryDatabase;
  readonly #tables: Tables;
  readonly #spare: SparePages;
  readonly #commits: JoinedCommits;
  readonly #snapshots = new Set<SnapshotHandle>();
  /** Called when the last snapshot is closed, once the environment is to go. */
  #onUnused: (() => void) | undefined;
  #closing: Promise<void> | undefined;

  private constructor(directory: string, environment: BinaryDatabase, tables: Tables, capacity: FolderCapacity) {
    this.directory = directory;
    this.#environment = environment;
    this.#tables = tables;
    this.#spare = new SparePages(environment, directory, capacity);
    this.#commits = new JoinedCommits(environment, this.#spare);
  }

  /**
   * Opens or creates the environment.
   * @throws KvorumError data_corrupt — the file is damaged
   * @throws KvorumError disk_full, disk_failed — the operating system refused
   */
  static async open(directory: string, capacity: FolderCapacity): Promise<StateEnvironment> {
    const environment = openEnvironment({ directory, noSync: true });
    try {
      const tables = {
        records: environment.openDB({ name: "records", ...COPIED_ENCODING }),
        databases: environment.openDB({ name: "databases", ...COPIED_ENCODING }),
        queue: environment.openDB({ name: "queue", ...COPIED_ENCODING }),
        timers: environment.openDB({ name: "timers", ...COPIED_ENCODING }),
        dedup: environment.openDB({ name: "dedup", ...COPIED_ENCODING }),
        meta: environment.openDB({ name: "meta", ...COPIED_ENCODING }),
      };
      return new StateEnvironment(directory, environment, tables, capacity);
    } catch (error) {
      await closeEnvironment(environment);
      throw error;
    }
  }

  /** The last commit found no space (joined-commits.ts). */
  get isHeld(): boolean {
    return this.#commits.isHeld;
  }

  /** The size of a copy. */
  get usedBytes(): number {
    return this.#spare.usedBytes;
  }

  countRows(table: StateTable): number {
    return entryCountOf(this.#tables[table].getStats());
  }

  countAllRows(): number {
    return Object.values(this.#tables).reduce((sum, table) => sum + entryCountOf(table.getStats()), 0);
  }

  /** `get` and `range` see its changes at once; snapshots, copies and the file after `commit`. */
  transact<T>(work: () => T): T {
    return this.#commits.transact(work);
  }

  commit(): void {
    this.#commits.commit();
  }

  get(table: StateTable, key: Uint8Array): Uint8Array | undefined {
    return this.#tables[table].get(key);
  }

  range(
    table: StateTable,
    bounds: RangeBounds,
    snapshot?: SnapshotHandle,
  ): readonly (readonly [Uint8Array, Uint8Array])[] {
    const pairs: (readonly [Uint8Array, Uint8Array])[] = [];
    if (compareBytes(bounds.start, bounds.end) < 0) {
      const options =
        snapshot === undefined ? lmdbRange(bounds) : { ...lmdbRange(bounds), transaction: snapshot.transaction };
      for (const { key, value } of this.#tables[table].getRange(options)) {
        pairs.push([key, value]);
      }
    }
    return pairs;
  }

  /** Inside `transact`. */
  put(table: StateTable, key: Uint8Array, value: Uint8Array): void {
    this.#commits.change({ table: this.#tables[table], key, value });
  }

  /** Inside `transact`. */
  remove(table: StateTable, key: Uint8Array): void {
    this.#commits.change({ table: this.#tables[table], key, value: null });
  }

  /** A snapshot for `range`. The file grows with every change until it is closed. */
  openSnapshot(): SnapshotHandle {
    const snapshot = { transaction: this.#environment.useReadTransaction() };
    this.#snapshots.add(snapshot);
    return snapshot;
  }

  isOpenSnapshot(snapshot: SnapshotHandle): boolean {
    return this.#snapshots.has(snapshot);
  }

  /** Idempotent. */
  closeSnapshot(snapshot: SnapshotHandle): void {
    if (this.#snapshots.delete(snapshot)) {
      snapshot.transaction.done();
    }
    if (this.#snapshots.size === 0) {
      this.#onUnused?.();
    }
  }

  /**
   * Copies the state as committed now or later into an empty directory, without flushing. Runs on its own thread, in
   * one read transaction. Free pages are copied too, because LMDB's compacting copy rejects a file that ever leaked a
   * page.
   */
  copyTo(directory: string): Promise<void> {
    return this.#environment.backup(directory, false);
  }

  async flush(): Promise<void> {
    this.commit();
    await syncFile(join(this.directory, "data.mdb"));
  }

  /** Resolves when no snapshot is open any more. */
  async unused(): Promise<void> {
    if (this.#snapshots.size > 0) {
      await new Promise<void>((resolve) => {
        this.#onUnused = resolve;
      });
    }
  }

  /** Discards uncommitted changes and invalidates open snapshots. Idempotent. */
  close(): Promise<void> {
    this.#closing ??= this.#closeOnce();
    return this.#closing;
  }

  async #closeOnce(): Promise<void> {
    for (const snapshot of this.#snapshots) {
      this.closeSnapshot(snapshot);
    }
    this.#commits.abort();
    await closeEnvironment(this.#environment);
  }
}

/** LMDB walks from `start` on: under reverse that is the upper bound, which is excluded here, and the lower one is not. */
function lmdbRange({ start, end, limit, reverse }: RangeBounds): RangeOptions {
  return reverse
    ? { start: end, exclusiveStart: true, end: start, inclusiveEnd: true, reverse: true, limit }
    : { start, end, limit };
}

/** lmdb-js has no type for its statistics. */
function entryCountOf(stats: object): number {
  return "entryCount" in stats && typeof stats.entryCount === "number" ? stats.entryCount : 0;
}
