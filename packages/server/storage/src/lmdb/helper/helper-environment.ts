// An LMDB environment that is open in a helper process. A read costs a round trip unless its row is cached; writes travel with the next call that has a result.
import { sharedCopy } from "@kvorum/base";
import {
  HELPER_CACHE_BYTES_MAX,
  HELPER_RANGE_BYTES_MAX,
  HELPER_RANGE_GROWTH,
  HELPER_RANGE_ROWS_MIN,
} from "../../limits.ts";
import type { BinaryDatabase, EndTransaction, RangeOptions, ReadTransaction, Row, Table } from "../database.ts";
import { HelperProcess } from "./helper-process.ts";

/** The calls of one environment. */
interface Calls {
  call(name: string, ...values: unknown[]): unknown;
  defer(name: string, ...values: unknown[]): void;
}

type Batch = readonly [rows: readonly (readonly [key: Uint8Array, value: Uint8Array])[], hasMore: boolean];

const READER_IDS = new WeakMap<ReadTransaction, number>();
const NO_KEY = new Uint8Array();
/** The memory of a map entry and a typed array, roughly. */
const CACHED_ROW_OVERHEAD_BYTES = 256;

/** Of environments and read transactions. */
let lastId = 0;

/** The rows that were last read or written, also absent ones. It is never stale, since only the holder of a directory writes there. */
class RowCache {
  readonly #values = new Map<string, Uint8Array | null>();
  #sizeBytes = 0;

  /** @returns null for a row that is known to be absent */
  find(id: string): Uint8Array | null | undefined {
    return this.#values.get(id);
  }

  keep(id: string, value: Uint8Array | null): void {
    if (this.#sizeBytes > HELPER_CACHE_BYTES_MAX) {
      this.clear();
    }
    this.#sizeBytes += CACHED_ROW_OVERHEAD_BYTES + id.length + (value?.length ?? 0);
    // A copy, which keeps no larger buffer alive.
    this.#values.set(id, value && new Uint8Array(value));
  }

  clear(): void {
    this.#values.clear();
    this.#sizeBytes = 0;
  }
}

/** Its results are copies, since those of the helper are Buffers. */
class HelperTable implements Table {
  protected readonly calls: Calls;
  protected readonly cache: RowCache;
  readonly #name: string | null;

  constructor(calls: Calls, cache: RowCache, name: string | null) {
    this.cache = cache;
    this.calls = calls;
    this.#name = name;
  }

  get(key: Uint8Array): Uint8Array | undefined {
    const id = this.#idOf(key);
    let value = this.cache.find(id);
    if (value === undefined) {
      value = (this.calls.call("invoke", this.#name, "get", key) as Uint8Array | undefined) ?? null;
      this.cache.keep(id, value);
    }
    return value === null ? undefined : sharedCopy(value);
  }

  /** Callers often stop after a row or two, so the batches start small. Precondition: nothing is written meanwhile. */
  *getRange({ transaction, ...options }: RangeOptions = {}): Generator<Row> {
    const reader = transaction && READER_IDS.get(transaction);
    let bounds = { start: NO_KEY, ...options };
    for (let rowsMax = HELPER_RANGE_ROWS_MIN; ; rowsMax *= HELPER_RANGE_GROWTH) {
      const [rows, hasMore] = this.calls.call(
        "range",
        this.#name,
        bounds,
        reader,
        rowsMax,
        HELPER_RANGE_BYTES_MAX,
      ) as Batch;
      for (const [key, value] of rows) {
        yield { key: sharedCopy(key), value: sharedCopy(value) };
      }
      const last = rows.at(-1);
      if (!hasMore || last === undefined) {
        return;
      }
      bounds = { ...bounds, start: last[0], exclusiveStart: true };
    }
  }

  getKeysCount(options: RangeOptions): number {
    return this.calls.call("invoke", this.#name, "getKeysCount", options) as number;
  }

  getStats(): object {
    return this.calls.call("invoke", this.#name, "getStats") as object;
  }

  put(key: Uint8Array, value: Uint8Array): void {
    this.calls.defer("invoke", this.#name, "putSync", key, value);
    this.cache.keep(this.#idOf(key), value);
  }

  putSync(key: Uint8Array, value: Uint8Array, options: { readonly append: true }): void {
    this.calls.defer("invoke", this.#name, "putSync", key, value, options);
    this.cache.keep(this.#idOf(key), value);
  }

  remove(key: Uint8Array): void {
    this.calls.defer("invoke", this.#name, "removeSync", key);
    this.cache.keep(this.#idOf(key), null);
  }

  #idOf(key: Uint8Array): string {
    return `${this.#name}/${Buffer.from(key.buffer, key.byteOffset, key.length).toString("latin1")}`;
  }
}

export class HelperEnvironment extends HelperTable implements BinaryDatabase {
  readonly committed: Promise<void> = Promise.resolve();
  readonly #helper: HelperProcess;
  readonly #id: number;

  /** @param options those of lmdb-js, with an absolute path */
  constructor(options: object) {
    const helper = HelperProcess.acquire();
    const id = ++lastId;
    const calls: Calls = {
      call: (name, ...values) => helper.call([id, name, ...values]),
      defer: (name, ...values) => helper.defer([id, name, ...values]),
    };
    try {
      calls.call("open", id, options);
    } catch (error) {
      helper.release();
      throw error;
    }
    super(calls, new RowCache(), null);
    this.#helper = helper;
    this.#id = id;
  }

  openDB(options: { readonly name: string; readonly create: false }): Table | undefined;
  openDB(options: { readonly name: string }): Table;
  openDB({ name, create }: { readonly name: string; readonly create?: false }): Table | undefined {
    return this.calls.call("openTable", { name, create }) ? new HelperTable(this.calls, this.cache, name) : undefined;
  }

  beginTransaction(): EndTransaction {
    this.calls.defer("begin");
    return (how) => {
      if (how === "abort") {
        this.cache.clear();
        this.calls.defer("finish", how);
        return;
      }
      try {
        this.calls.call("finish", how);
      } catch (error) {
        this.cache.clear();
        throw error;
      }
    };
  }

  async batch(work: () => void): Promise<void> {
    const end = this.beginTransaction();
    try {
      work();
    } catch (error) {
      end("abort");
      throw error;
    }
    end("commit");
  }

  useReadTransaction(): ReadTransaction {
    const id = ++lastId;
    this.calls.call("beginRead", id);
    const transaction = { done: () => this.calls.defer("endRead", id) };
    READER_IDS.set(transaction, id);
    return transaction;
  }

  resetReadTxn(): void {
    this.calls.defer("invoke", null, "resetReadTxn");
  }

  readerCheck(): number {
    return this.calls.call("invoke", null, "readerCheck") as number;
  }

  readerList(): string {
    return this.calls.call("invoke", null, "readerList") as string;
  }

  /** The files are closed when the call returns. */
  async close(): Promise<void> {
    try {
      this.calls.call("close", this.#id);
    } catch (error) {
      if (!this.#helper.hasEnded) {
        throw error;
      }
    } finally {
      this.#helper.release();
    }
  }
}
