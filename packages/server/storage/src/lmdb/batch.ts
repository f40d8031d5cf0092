// Asynchronous writes of one LMDB transaction.
import type { Database } from "lmdb";
import type { BinaryDatabase } from "./environment.ts";

type Table = Database<Uint8Array, Uint8Array>;

/** Valid only inside its callback. The bytes must not be modified until the batch has resolved. */
export interface Batch {
  put(table: Table, key: Uint8Array, value: Uint8Array): void;
  remove(table: Table, key: Uint8Array): void;
}

/** The individual promises carry no information: the batch's promise covers all of its writes. */
const BATCH: Batch = {
  put: (table, key, value) => void table.put(key, value),
  remove: (table, key) => void table.remove(key),
};

/**
 * Atomically commits the writes of `work` on a worker thread. Resolves once they are flushed, unless the environment is
 * opened with noSync. `work` runs synchronously, before this returns.
 * @throws LMDB's error for a failed commit; commitErrorOf extracts the cause
 */
export async function commitBatch(environment: BinaryDatabase, work: (batch: Batch) => void): Promise<void> {
  try {
    await environment.batch(() => work(BATCH));
  } catch (error) {
    // lmdb-js also rejects its own promise for all writes of the tick. Without a handler, that unhandled rejection
    // would crash the process (lmdb-js 3.5.6, measured).
    environment.committed.then(undefined, () => undefined);
    throw error;
  }
}
