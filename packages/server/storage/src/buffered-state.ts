// Keeps the latest changes of a state in memory, and writes them to LMDB rarely: for a checkpoint, a snapshot, the close, or
// once they are large. It serves the embedded stores of worker threads.
//
// A worker that is terminated inside a write transaction of lmdb-js never ends: its clean-up waits for a mutex that it holds itself
// (lmdb-js 3.5.6 to 3.5.9, cleanupStrayTxns). A store's holder also writes for other threads, so even an idle worker would be at risk.
//
// Unlike the store below it, it may lose changes that were read. They are replayed from the log, so the replica must not serve
// reads before that.
import { broken, compareBytes, mustExist, successorOf } from "@kvorum/base";
import type { StateReader, StateTable, StateWriter } from "@kvorum/kv";
import type { StateInstall, StateSnapshot, StateStore, StateUsage } from "@kvorum/replica";
import { BUFFERED_BYTES_MAX } from "./limits.ts";
import type { LmdbStateStore } from "./lmdb/state-store.ts";
import { OrderedTree, type TreeRange } from "./memory/ordered-tree.ts";
import { assertStateKey } from "./state-guard.ts";

type Pair = readonly [key: Uint8Array, value: Uint8Array];
type Changes = Readonly<Partial<Record<StateTable, OrderedTree>>>;

/** The value of a stored row that was removed. Compared by identity. */
const REMOVED = new Uint8Array();
const ALL_ROWS: TreeRange = {
  start: new Uint8Array(),
  end: new Uint8Array(4096).fill(0xff),
  limit: Number.POSITIVE_INFINITY,
  reverse: false,
};

export class BufferedState implements StateStore {
  readonly #stored: LmdbStateStore;
  #changes: Changes = {};
  /** Also of changes that were overwritten, since it bounds the replay after a kill. */
  #writtenBytes = 0;
  /** Of the latest read. */
  #storedReader: StateReader | undefined;

  constructor(stored: LmdbStateStore) {
    this.#stored = stored;
  }

  get capacity(): StateStore["capacity"] {
    return this.#stored.capacity;
  }

  get usage(): StateUsage {
    return this.#stored.usage;
  }

  get isIncomplete(): boolean {
    return this.#stored.isIncomplete;
  }

  get rowsEstimated(): number {
    return this.#flushed().rowsEstimated;
  }

  setIncomplete(isIncomplete: boolean): void {
    this.#flushed().setIncomplete(isIncomplete);
  }

  countRows(table: StateTable): number {
    const stored = mustExist(this.#storedReader, "a read in progress");
    const added = (this.#changes[table]?.range(ALL_ROWS) ?? []).map(
      ([key, value]) => Number(value !== REMOVED) - Number(stored.get(table, key) !== undefined),
    );
    return added.reduce((sum, count) => sum + count, this.#stored.countRows(table));
  }

  read<T>(work: (reader: StateReader) => T): T {
    return this.#stored.read((stored) => work(this.#viewOf(stored)));
  }

  transact<T>(work: (writer: StateWriter) => T): T {
    const before = this.#changes;
    let result: T;
    try {
      result = this.#stored.read((stored) => work(this.#viewOf(stored)));
    } catch (error) {
      this.#changes = before;
      throw error;
    }
    if (this.#writtenBytes >= BUFFERED_BYTES_MAX) {
      this.#flushed();
    }
    return result;
  }

  async checkpoint(): Promise<void> {
    await this.#flushed().checkpoint();
  }

  openSnapshot(): StateSnapshot {
    return this.#flushed().openSnapshot();
  }

  beginInstall(): Promise<StateInstall> {
    return broken("only a replica with peers receives a state");
  }

  closeNow(): void {
    this.#flushBeforeClose();
    this.#stored.closeNow();
  }

  close(): Promise<void> {
    this.#flushBeforeClose();
    return this.#stored.close();
  }

  #flushBeforeClose(): void {
    try {
      this.#flushed();
    } catch {
      // The store has failed, and its close reports that.
    }
  }

  #flushed(): LmdbStateStore {
    const changes = Object.entries(this.#changes) as [StateTable, OrderedTree][];
    if (changes.length > 0) {
      const rows = changes.map(([table, tree]) => [table, tree.range(ALL_ROWS)] as const);
      this.#stored.transact((writer) => {
        for (const [table, pairs] of rows) {
          for (const [key, value] of pairs) {
            void (value === REMOVED ? writer.remove(table, key) : writer.put(table, key, value));
          }
        }
      });
    }
    this.#changes = {};
    this.#writtenBytes = 0;
    return this.#stored;
  }

  #viewOf(stored: StateReader): StateWriter {
    this.#storedReader = stored;
    const changesOf = (table: StateTable): OrderedTree => this.#changes[table] ?? OrderedTree.empty;
    const change = (table: StateTable, key: Uint8Array, value: Uint8Array | undefined): void => {
      assertStateKey(key);
      const tree = value === undefined ? changesOf(table).without(key) : changesOf(table).with(key, value);
      this.#changes = { ...this.#changes, [table]: tree };
      this.#writtenBytes += key.length + (value?.length ?? 0);
    };
    return {
      get: (table, key) => {
        const value = changesOf(table).get(key) ?? stored.get(table, key);
        return value === REMOVED ? undefined : value;
      },
      range: (table, bounds) => mergeRanges(bounds, changesOf(table), (part) => stored.range(table, part)),
      put: change,
      // Marks for rows that were never stored would slow down the ranges of a busy queue.
      remove: (table, key) => change(table, key, stored.get(table, key) === undefined ? undefined : REMOVED),
    };
  }
}

/** Reads both sides in growing batches, since any number of stored rows may have been removed. */
function mergeRanges(
  bounds: TreeRange,
  changes: OrderedTree,
  readStored: (part: TreeRange) => readonly Pair[],
): Pair[] {
  const compare = ([a]: Pair, [b]: Pair): number => (bounds.reverse ? compareBytes(b, a) : compareBytes(a, b));
  const found: Pair[] = [];
  for (let part = bounds; found.length < bounds.limit; ) {
    const [changed, stored] = [changes.range(part), readStored(part)];
    if (changed.length === 0) {
      return [...found, ...stored].slice(0, bounds.limit);
    }
    // Beyond the end of a full batch, that side is not known yet.
    const [last] = [changed, stored].flatMap((batch) => batch.slice(part.limit - 1)).sort(compare);
    const unchanged = stored.filter(([key]) => changes.get(key) === undefined);
    for (const pair of [...unchanged, ...changed].sort(compare)) {
      if (pair[1] !== REMOVED && (last === undefined || compare(pair, last) <= 0)) {
        found.push(pair);
      }
    }
    if (last === undefined) {
      break;
    }
    part = { ...part, limit: 2 * part.limit, ...(part.reverse ? { end: last[0] } : { start: successorOf(last[0]) }) };
  }
  return found.slice(0, bounds.limit);
}
